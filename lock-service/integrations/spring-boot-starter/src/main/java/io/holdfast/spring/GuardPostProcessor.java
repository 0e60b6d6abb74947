package io.holdfast.spring;

import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.GuardAdvisor.Role;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/**
 * Puts a guard before the annotated methods of beans: outside of transactions and caches, inside of
 * {@code @Async}. {@link AdviceOrder} then gives it its final place.
 *
 * @param <A> the annotation
 */
public final class GuardPostProcessor<A extends Annotation>
    extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  private static final long serialVersionUID = 1L;

  private static final List<String> LIFECYCLE =
      List.of(
          "jakarta.annotation.PostConstruct",
          "jakarta.annotation.PreDestroy",
          "javax.annotation.PostConstruct",
          "javax.annotation.PreDestroy");

  private static final List<String> INJECTION =
      List.of(
          Autowired.class.getName(),
          Value.class.getName(),
          "jakarta.inject.Inject",
          "jakarta.annotation.Resource",
          "javax.inject.Inject",
          "javax.annotation.Resource");

  private final Class<A> annotation;
  private final transient Guard<A> guard;
  private final transient Supplier<RunningCalls> running;
  private final transient HoldfastSkips skips;
  private final transient EarlyReferences early;
  private final transient Pointcut annotated;
  private final transient Map<Method, GuardedMethod> methods = new ConcurrentHashMap<>();
  private final transient MethodInterceptor outside =
      call -> method(call).outside((ProxyMethodInvocation) call);
  private final transient MethodInterceptor inside =
      call -> method(call).beforeMethod((ProxyMethodInvocation) call);
  private transient @Nullable ConfigurableListableBeanFactory beans;

  /** What the guards of an application have in common. */
  record Shared(Supplier<RunningCalls> running, HoldfastSkips skips, EarlyReferences early) {}

  /**
   * @param order a higher one is further outside
   */
  GuardPostProcessor(Class<A> annotation, Guard<A> guard, Shared shared, int order) {
    this.skips = shared.skips;
    this.early = shared.early;
    this.annotation = annotation;
    this.guard = guard;
    this.running = shared.running;
    this.annotated = new AnnotationMatchingPointcut(null, annotation, true);
    this.advisor = advisor(Role.UNPLACED, annotated, outside);
    // The annotation may be that of an interface, and other beans may ask for the class.
    setProxyTargetClass(true);
    setBeforeExistingAdvisors(true);
    setOrder(order);
  }

  @Override
  public void setBeanFactory(BeanFactory beanFactory) {
    super.setBeanFactory(beanFactory);
    beans = beanFactory instanceof ConfigurableListableBeanFactory factory ? factory : null;
  }

  private GuardAdvisor advisor(Role role, Pointcut pointcut, MethodInterceptor interceptor) {
    return new GuardAdvisor(role, pointcut, interceptor, this::newStep);
  }

  private MethodInterceptor newStep() {
    Object place = new Object();
    return call -> method(call).beforeAdvice((ProxyMethodInvocation) call, place);
  }

  private GuardedMethod method(MethodInvocation invocation) {
    Method called = invocation.getMethod();
    Object target = invocation.getThis();
    GuardedMethod method =
        methods.get(
            target == null
                ? called
                : AopUtils.getMostSpecificMethod(
                    called, AopProxyUtils.ultimateTargetClass(target)));
    if (method == null) {
      throw new IllegalStateException("nothing is planned for " + called);
    }
    return method;
  }

  private Map<Method, A> annotatedMethods(Object bean) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    return AnnotationUtils.isCandidateClass(type, annotation)
        ? MethodIntrospector.selectMethods(
            type,
            (MethodIntrospector.MetadataLookup<@Nullable A>)
                method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation))
        : Map.of();
  }

  /** Refuses injection methods before they run. */
  @Override
  public boolean postProcessAfterInstantiation(Object bean, String beanName) {
    for (Method method : annotatedMethods(bean).keySet()) {
      if (INJECTION.stream().anyMatch(MergedAnnotations.from(method)::isPresent)
          || isAwareCallback(method, bean.getClass())) {
        throw GuardedMethod.refusal(
            method,
            annotation,
            "Spring calls injection methods without the proxy, so without the lock. Move the work to an @EventListener"
                + " of ContextRefreshedEvent, or call a guarded method of another bean");
      }
    }
    return true;
  }

  private static boolean isAwareCallback(Method method, Class<?> type) {
    return ClassUtils.getAllInterfacesForClassAsSet(type).stream()
        .flatMap(implemented -> Stream.of(implemented.getMethods()))
        .filter(declared -> declared.getName().equals(method.getName()))
        .filter(declared -> Arrays.equals(declared.getParameterTypes(), method.getParameterTypes()))
        .map(Method::getDeclaringClass)
        .anyMatch(
            it ->
                Aware.class.isAssignableFrom(it)
                    && it.getName().startsWith("org.springframework."));
  }

  /** Refuses lifecycle methods before they run. */
  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    if (GuardedMethod.TRANSACTIONS) {
      InnerTransactions.watch(bean);
    }
    for (Method method : annotatedMethods(bean).keySet()) {
      if (LIFECYCLE.stream().anyMatch(MergedAnnotations.from(method)::isPresent)
          || (method.getParameterCount() == 0
              && lifecycleNames(bean, beanName).contains(method.getName()))) {
        throw GuardedMethod.refusal(
            method,
            annotation,
            "Spring calls lifecycle methods without the proxy, so without the lock. Use"
                + " @EventListener with ContextRefreshedEvent or ContextClosedEvent, or call a"
                + " guarded method of another bean. If only your own code should call it, rename"
                + " it: Spring takes close() and shutdown() for destroy methods");
      }
    }
    return bean;
  }

  private List<String> lifecycleNames(Object bean, String beanName) {
    List<String> names = new ArrayList<>();
    if (bean instanceof InitializingBean) {
      names.add("afterPropertiesSet");
    }
    if (bean instanceof DisposableBean) {
      names.add("destroy");
    }
    if (beans != null
        && beans.containsBeanDefinition(beanName)
        && beans.getMergedBeanDefinition(beanName) instanceof AbstractBeanDefinition definition) {
      String[] destroy = definition.getDestroyMethodNames();
      Stream.of(definition.getInitMethodNames(), destroy)
          .filter(Objects::nonNull)
          .flatMap(Arrays::stream)
          .forEach(names::add);
      boolean inferred =
          names.contains(AbstractBeanDefinition.INFER_METHOD)
              || (destroy == null && bean instanceof AutoCloseable);
      if (inferred && !definition.isPrototype() && !(bean instanceof DisposableBean)) {
        names.add(ClassUtils.hasMethod(bean.getClass(), "close") ? "close" : "shutdown");
      }
    }
    return names;
  }

  /** Guards a bean that is injected into its own dependencies before it is initialized. */
  @Override
  public Object getEarlyBeanReference(Object bean, String beanName) {
    if (annotatedMethods(bean).isEmpty()) {
      return bean;
    }
    Object proxy = guard(bean, beanName);
    early.expose(beanName, proxy);
    return proxy;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    return early.replace(beanName, bean).orElseGet(() -> guard(bean, beanName));
  }

  private Object guard(Object bean, String beanName) {
    Map<Method, A> guarded = annotatedMethods(bean);
    guarded.forEach(this::prepare);
    if (!guarded.isEmpty()
        || bean instanceof Executor
        || bean instanceof TaskScheduler
        || bean instanceof ExecutorConfigurationSupport) {
      endBeforeTheClient(beanName);
    }
    if (!guarded.isEmpty()
        && !(bean instanceof Advised)
        && !Proxy.isProxyClass(bean.getClass())
        && !ClassUtils.isLambdaClass(bean.getClass())
        && Modifier.isFinal(bean.getClass().getModifiers())) {
      throw GuardedMethod.refusal(
          guarded.keySet().iterator().next(),
          annotation,
          "Spring cannot proxy a final class or a record. Use a class that is not final");
    }
    Object advised = super.postProcessAfterInitialization(bean, beanName);
    if (!guarded.isEmpty() && advised instanceof Advised proxy && proxy.indexOf(outside) >= 0) {
      proxy.addAdvisor(advisor(Role.BEFORE_METHOD, moveInsideAsync(proxy), inside));
    }
    return advised;
  }

  private void prepare(Method method, A wish) {
    if (beans != null
        && beans.containsBeanDefinition(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
        && method.getReturnType() == void.class
        && GuardedMethod.isAsync(method)) {
      throw GuardedMethod.refusal(
          method,
          annotation,
          "AspectJ moves it to another thread behind the proxy, without the lock. Return a CompletableFuture");
    }
    methods.put(
        method,
        new GuardedMethod(
            method, annotation, () -> guard.prepare(method, wish), running.get(), skips));
  }

  /**
   * If {@code @Async} was applied before this guard, guards its methods after the change of thread.
   *
   * @return the methods that the outermost proxy still guards from outside
   */
  private Pointcut moveInsideAsync(Advised outermost) {
    for (Object level = outermost;
        level instanceof Advised proxy;
        level = AopProxyUtils.getSingletonTarget(level)) {
      Advisor[] advisors = proxy.getAdvisors();
      for (int at = 0; at < advisors.length; at++) {
        if (advisors[at] instanceof PointcutAdvisor async
            && async.getAdvice() instanceof AsyncExecutionInterceptor) {
          Pointcut moved = new GuardedAsync(annotated, async.getPointcut(), true);
          Pointcut others = new GuardedAsync(annotated, async.getPointcut(), false);
          proxy.addAdvisor(at + 1, advisor(Role.UNPLACED, moved, outside));
          proxy.addAdvisor(advisor(Role.BEFORE_METHOD, moved, inside));
          outermost.replaceAdvisor(
              outermost.getAdvisors()[0], advisor(Role.UNPLACED, others, outside));
          return others;
        }
      }
    }
    return annotated;
  }

  /** The annotated methods that are asynchronous, or those that are not. */
  private static final class GuardedAsync extends StaticMethodMatcherPointcut {
    private final Pointcut annotated;
    private final Pointcut async;
    private final boolean wanted;

    GuardedAsync(Pointcut annotated, Pointcut async, boolean wanted) {
      this.annotated = annotated;
      this.async = async;
      this.wanted = wanted;
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
      return annotated.getMethodMatcher().matches(method, type)
          && Pointcuts.matches(async, method, type) == wanted;
    }
  }

  /** So that a method that runs while the application stops keeps its lock. */
  private void endBeforeTheClient(String beanName) {
    if (beans != null) {
      beans.registerDependentBean(RunningCalls.BEAN, beanName);
      for (String client : beans.getBeanNamesForType(HoldfastClient.class, true, false)) {
        beans.registerDependentBean(client, beanName);
        beans.registerDependentBean(client, RunningCalls.BEAN);
      }
    }
  }
}
