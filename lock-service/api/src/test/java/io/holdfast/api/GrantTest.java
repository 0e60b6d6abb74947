package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

class GrantTest {
  @Test
  void grantsAreEqualByLockAndToken() {
    assertThat(new Grant("a", 7))
        .isEqualTo(new Grant("a", 7))
        .hasSameHashCodeAs(new Grant("a", 7))
        .isNotEqualTo(new Grant("b", 7))
        .isNotEqualTo(new Grant("a", 8));
  }

  @Test
  void comparingGrantsDoesNotKeepTheirClassLoaderAlive() throws Exception {
    WeakReference<ClassLoader> loader = compareInALoaderOfItsOwn();

    for (int i = 0; i < 20 && !loader.refersTo(null); i++) {
      System.gc();
    }

    assertThat(loader.get()).isNull();
  }

  private static WeakReference<ClassLoader> compareInALoaderOfItsOwn() throws Exception {
    URL[] classes = {Grant.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader = new URLClassLoader(classes, null)) {
      Constructor<?> grant =
          loader.loadClass(Grant.class.getName()).getConstructor(String.class, long.class);
      assertThat(grant.newInstance("a", 7).equals(grant.newInstance("a", 7))).isTrue();
      return new WeakReference<>(loader);
    }
  }
}
