package io.holdfast.shedlock;

import org.junit.jupiter.api.Tag;

/** The leader dies in one of the tests. */
@Tag("slow")
class ShedLockOnPeersTest extends ShedLockSuite {}
