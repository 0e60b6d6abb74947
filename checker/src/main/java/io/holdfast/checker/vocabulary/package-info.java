/** The terms in which a built-in model declares its operations and what their results may mean. */
@NullMarked
package io.holdfast.checker.vocabulary;

import org.jspecify.annotations.NullMarked;
