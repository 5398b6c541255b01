package io.leasehold.raft.spring;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.RoleChoice;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.env.Environment;

/**
 * Replaces the auto-configured provider if {@code leasehold.role} now selects the other role.
 * Ahead-of-time processing evaluates conditions on the build host, but runs this at each start.
 */
final class RunTimeRole implements BeanFactoryPostProcessor {

  private final Role configured;
  private final Environment environment;

  /** Takes the role that the conditions selected. */
  RunTimeRole(Role configured, Environment environment) {
    this.configured = configured;
    this.environment = environment;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Role chosen = new SpringSource(environment).choice().map(RoleChoice::chosen).orElse(configured);
    if (chosen == configured) {
      return;
    }
    if (chosen == Role.MEMBER) {
      remove(beans, "remoteLeases", "remoteLeasesConfig");
      defineMember(beans);
    } else {
      remove(beans, "raftLeases", "leaseholdMemberConfig");
      defineClient(beans);
    }
  }

  private static void defineMember(ConfigurableListableBeanFactory beans) {
    var member = new LeaseholdAutoConfiguration();
    define(
        beans,
        "leaseholdMemberConfig",
        MemberConfig.class,
        () -> beans.getBean(LeaseholdProperties.class).member());
    define(
        beans,
        "raftLeases",
        RaftLeases.class,
        () ->
            member.raftLeases(
                beans.getBean(MemberConfig.class),
                beans.getBean(LeaseholdProperties.class),
                beans.getBeanProvider(MeterRegistry.class)));
  }

  private static void defineClient(ConfigurableListableBeanFactory beans) {
    var client = new LeaseholdRemoteAutoConfiguration();
    define(
        beans,
        "remoteLeasesConfig",
        RemoteLeasesConfig.class,
        () -> beans.getBean(LeaseholdProperties.class).client());
    define(
        beans,
        "remoteLeases",
        RemoteLeases.class,
        () ->
            client.remoteLeases(
                beans.getBean(RemoteLeasesConfig.class),
                beans.getBean(LeaseholdProperties.class),
                beans.getBeanProvider(MeterRegistry.class)));
  }

  /**
   * Removes the provider's bean. Its configuration bean is only made lazy, because a bean with that
   * name may be the application's own.
   */
  private static void remove(
      ConfigurableListableBeanFactory beans, String provider, String configuration) {
    ((BeanDefinitionRegistry) beans).removeBeanDefinition(provider);
    if (beans.containsBeanDefinition(configuration)) {
      beans.getBeanDefinition(configuration).setLazyInit(true);
    }
  }

  /** Defines an eager bean, unless the application has one of this type. */
  private static <T> void define(
      ConfigurableListableBeanFactory beans, String name, Class<T> type, Supplier<T> factory) {
    if (isMissing(type, beans)) {
      RootBeanDefinition definition = new RootBeanDefinition(type, factory);
      definition.setLazyInit(false);
      ((BeanDefinitionRegistry) beans).registerBeanDefinition(name, definition);
    }
  }

  private static boolean isMissing(Class<?> type, ConfigurableListableBeanFactory beans) {
    return beans.getBeanNamesForType(type, true, false).length == 0;
  }
}
