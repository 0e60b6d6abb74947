package io.holdfast.api;

/** A hold that ended although its holder did not release it and its session lives. */
public record LostHold(String lock, long token, Event.Revocation reason) {}
