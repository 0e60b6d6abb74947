package io.holdfast.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;

/**
 * Registers for Spring AOT what the expressions of a lock name can read: the public methods of the
 * parameters, and their properties at any depth. A placeholder may hide an expression until run
 * time, so the name itself is not consulted.
 */
final class LockNameHints implements ReflectiveProcessor {
  @Override
  public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
    if (element instanceof Method method) {
      new BindingReflectionHintsRegistrar()
          .registerReflectionHints(hints, method.getGenericParameterTypes());
      for (Class<?> type : method.getParameterTypes()) {
        if (!type.isPrimitive()) {
          hints.registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
        }
      }
    }
  }
}
