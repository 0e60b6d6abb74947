@NullMarked
package io.holdfast.checker.registers;

import org.jspecify.annotations.NullMarked;
