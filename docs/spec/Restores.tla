------------------------------ MODULE Restores ------------------------------
(* One backup, restored again and again: does any token come twice? A cluster *)
(* grants at most Rate tokens a second. It is lost at any time, and a new one *)
(* goes on from the backup.                                                   *)
EXTENDS Naturals

CONSTANTS
  ClockMax, LivesMax,  \* bounds of the search
  Rate,                \* 2^20 a second in the program
  Raise,               \* 2^32, added only to a backup that is already as high as the clock. The
                       \* maximum of the two would give two restores one token for 68 minutes.
  ByTheClock           \* FALSE: only the backup is looked at, as it was

VARIABLES
  clock, lives,
  backup,   \* the highest token when it was taken
  last,     \* of this life
  highest   \* history: of all lives
vars == <<clock, lives, backup, last, highest>>

Max(a, b) == IF a > b THEN a ELSE b

Init == clock = 1 /\ lives = 1 /\ backup = 0 /\ last = 0 /\ highest = 0
Tick == clock < ClockMax /\ clock' = clock + 1 /\ UNCHANGED <<lives, backup, last, highest>>
Grant ==
  /\ last < Rate * (clock + 1)
  /\ last' = last + 1 /\ highest' = Max(highest, last')
  /\ UNCHANGED <<clock, lives, backup>>
Save == lives = 1 /\ backup' = last /\ UNCHANGED <<clock, lives, last, highest>>
Restore ==
  /\ lives < LivesMax /\ clock < ClockMax
  /\ clock' = clock + 1 /\ lives' = lives + 1  \* no second restore within a second
  /\ last' = IF ByTheClock /\ Rate * clock' > backup THEN Rate * clock' ELSE backup + Raise
  /\ UNCHANGED <<backup, highest>>
Next == Tick \/ Grant \/ Save \/ Restore
Spec == Init /\ [][Next]_vars

(* The next life begins at or above every life before it. (The higher of      *)
(* backup + Raise and the clock would not do: two restores within the seconds *)
(* that Raise stands for would begin at the same token.)                      *)
NoTokenTwice == [][Restore => (last' >= highest)]_vars
=============================================================================
