/**
 * Mutation testing with simulator seeds as the only tests.
 *
 * <p>PIT creates and filters the mutants, but does not run them. Its runner starts a JVM for each
 * mutated class and never restores a class, so every class would pay for compiling the simulator
 * again. It also measures coverage on one core, and timeouts on the wall clock.
 */
@NullMarked
package io.holdfast.chaos.mutation;

import org.jspecify.annotations.NullMarked;
