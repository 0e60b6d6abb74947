package io.holdfast.checker.model;

/** A supertype that three public lock models have had in releases, and therefore keep. */
interface TriedLock<S> extends Model<S> {}
