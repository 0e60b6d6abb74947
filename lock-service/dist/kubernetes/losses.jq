# What the faults of a run cost its clients, from the array of its history. The checker accepts such losses, because
# they are safe. Only 'availability' has no rivals, so only its acquires must all succeed.
def is_acquire: .f == "acquire" or .f == "tryAcquire";
def count(condition): map(select(condition)) | length;

map(select(.key)) | {
  grants: count(is_acquire and .type == "ok"),
  failedAcquires: count(is_acquire and (.type == "fail" or .type == "info") and (.key | startswith("availability/"))),
  # The harness does not release a hold that its client has reported lost.
  lostLeases: (count(is_acquire and .type == "ok") - count(.f == "release" and .type == "invoke")
    + count(.error == "lease-lost" or .error == "session-lost"))
}
