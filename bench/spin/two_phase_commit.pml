/* examples/explore/two_phase_commit.json: Gray and Lamport's two-phase commit with nine resource managers.
   Each set has one bit per manager. The coordinator's decision also stands for the message that announces it. */
#define ALL 511
#define HAS(set, r) (set >> r & 1)

short prepared, committed, aborted; /* a manager in none of these is working */
short announced, heard;             /* who has sent "prepared", and whose the coordinator has received */
bool commits, aborts;

#define WORKING(r) !HAS((prepared | committed | aborted), r)
#define ENTER(set, r) prepared = prepared & ~(1 << r); set = set | 1 << r; assert(!committed || !aborted)
#define STEPS(r) \
  :: d_step { WORKING(r) -> prepared = prepared | 1 << r; announced = announced | 1 << r } \
  :: d_step { WORKING(r) -> ENTER(aborted, r) } \
  :: d_step { !commits && !aborts && HAS(announced, r) -> heard = heard | 1 << r } \
  :: d_step { commits -> ENTER(committed, r) } \
  :: d_step { aborts -> ENTER(aborted, r) }

active proctype system() {
end:
  do
  :: d_step { !commits && !aborts && heard == ALL -> commits = true }
  :: d_step { !commits && !aborts -> aborts = true }
  STEPS(0) STEPS(1) STEPS(2) STEPS(3) STEPS(4) STEPS(5) STEPS(6) STEPS(7) STEPS(8)
  od
}
