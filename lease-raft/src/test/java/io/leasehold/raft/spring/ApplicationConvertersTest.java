package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.MemberConfig;
import java.beans.PropertyEditorSupport;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.CustomEditorConfigurer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.converter.Converter;
import org.springframework.util.unit.DataSize;

/** The application's converters apply as they do to its own configuration properties. */
final class ApplicationConvertersTest {

  private final ApplicationContextRunner member =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LeaseholdAutoConfiguration.class))
          // Lazy beans, so that no member starts.
          .withBean(
              BeanFactoryPostProcessor.class,
              () ->
                  beans ->
                      Stream.of(beans.getBeanDefinitionNames())
                          .forEach(name -> beans.getBeanDefinition(name).setLazyInit(true)))
          .withPropertyValues(
              "leasehold.cluster=shop",
              "leasehold.id=n1",
              "leasehold.dir=unused",
              "leasehold.members=n1=127.0.0.1:1");
  private final ApplicationContextRunner withSize =
      member.withPropertyValues("leasehold.snapshot-log-bytes=8MB");

  @Test
  void bindingConvertersApplyToEveryType() {
    check(
        withSize
            .withUserConfiguration(Converters.class)
            .withPropertyValues(
                "leasehold.margin=30%", "leasehold.listener=nope", "leasehold.session-ttl=an hour"),
        config -> {
          assertThat(config.snapshotLogBytes()).isEqualTo(8 << 20);
          assertThat(config.margin()).isEqualTo(0.3);
          assertThat(config.listener()).isFalse();
          assertThat(config.sessionTtl()).isEqualTo(Duration.ofHours(1));
        });
  }

  @Test
  void standardNotationsKeepTheirMeaningBesideConverters() {
    check(
        member
            .withUserConfiguration(Converters.class)
            .withPropertyValues("leasehold.calls-max=1,000", "leasehold.session-ttl=1m30s"),
        config -> {
          assertThat(config.callsMax()).isEqualTo(1_000);
          assertThat(config.sessionTtl()).isEqualTo(Duration.ofSeconds(90));
        });
  }

  @Test
  void conversionServiceBeanApplies() {
    assertReadsTheSize(
        withSize.withBean("conversionService", ConversionService.class, () -> sizes()));
  }

  @Test
  void beanFactorysConversionServiceApplies() {
    assertReadsTheSize(
        withSize.withInitializer(
            context -> context.getBeanFactory().setConversionService(sizes())));
  }

  @Test
  void propertyEditorsApply() {
    CustomEditorConfigurer editors = new CustomEditorConfigurer();
    editors.setCustomEditors(Map.of(Duration.class, HourEditor.class));

    check(
        member
            .withBean(CustomEditorConfigurer.class, () -> editors)
            .withPropertyValues("leasehold.session-ttl=an hour"),
        config -> assertThat(config.sessionTtl()).isEqualTo(Duration.ofHours(1)));
  }

  @Test
  void converterWithoutTheQualifierDoesNotApply() {
    withSize
        .withBean(Sizes.class, Sizes::new)
        .run(context ->
            assertThatThrownBy(() -> context.getBean(MemberConfig.class))
                .hasStackTraceContaining("leasehold.snapshot-log-bytes"));
  }

  private static void assertReadsTheSize(ApplicationContextRunner application) {
    check(application, config -> assertThat(config.snapshotLogBytes()).isEqualTo(8 << 20));
  }

  private static void check(ApplicationContextRunner application, Consumer<MemberConfig> check) {
    application.run(context -> check.accept(context.getBean(MemberConfig.class)));
  }

  private static ConversionService sizes() {
    ApplicationConversionService service = new ApplicationConversionService();
    service.addConverter(new Sizes());
    return service;
  }

  static final class Sizes implements Converter<String, Long> {
    @Override
    public Long convert(String text) {
      return DataSize.parse(text).toBytes();
    }
  }

  public static final class HourEditor extends PropertyEditorSupport {
    @Override
    public void setAsText(String text) {
      setValue(Duration.ofHours(1));
    }
  }

  static final class Converters {

    @Bean
    @ConfigurationPropertiesBinding
    static Sizes sizes() {
      return new Sizes();
    }

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Double> percentages() {
      return text -> Double.parseDouble(text.replace("%", "")) / 100;
    }

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Boolean> slang() {
      return text -> !text.equals("nope");
    }

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Duration> alwaysAnHour() {
      return _ -> Duration.ofHours(1);
    }
  }
}
