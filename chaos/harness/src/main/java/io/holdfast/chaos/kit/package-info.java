/**
 * The driver protocol's loop for a Java lock library; start with {@link
 * io.holdfast.chaos.kit.Driver}. This package uses only the JDK, because it runs on the class path
 * of the library under test.
 */
@NullMarked
package io.holdfast.chaos.kit;

import org.jspecify.annotations.NullMarked;
