@NullMarked
package io.holdfast.checker.search;

import org.jspecify.annotations.NullMarked;
