package io.leasehold.raft.spring;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySources;

/**
 * Creates a binder with the application's placeholder files and bind advisors, which may decrypt a
 * password. Spring Boot does not expose its own.
 */
final class ApplicationBinder {

  private ApplicationBinder() {}

  static Binder of(Environment environment, ListableBeanFactory beans) {
    var configurers =
        beans.getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false).values();
    PropertySources sources =
        configurers.size() == 1
            ? configurers.iterator().next().getAppliedPropertySources()
            : ((ConfigurableEnvironment) environment).getPropertySources();
    BindHandler handler = BindHandler.DEFAULT;
    for (var advisor :
        beans
            .getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
            .orderedStream()
            .toList()) {
      handler = advisor.apply(handler);
    }
    return new Binder(
        SpringSource.withoutServiceLinks(ConfigurationPropertySources.from(sources)),
        new PropertySourcesPlaceholdersResolver(sources),
        ApplicationConversionService.getSharedInstance(),
        null,
        handler);
  }
}
