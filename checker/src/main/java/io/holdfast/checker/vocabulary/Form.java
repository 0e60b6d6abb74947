package io.holdfast.checker.vocabulary;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a model demands of an input or an output. A history with another value is bad input.
 *
 * @param expected the words that follow "expected" in the error
 * @param admits whether a value in normal form has this form
 */
public record Form(String expected, Predicate<@Nullable Object> admits) {}
