/* examples/bracha.json: processes 0 to 2 are correct, and the Byzantine process 3 is the sender. Values are 0 and 1.
   A message of a correct process is in flight until its receiver has counted it, so the state needs no channels. */
#define NONE 2
#define BYZANTINE 3
#define COUNT(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1) + ((set) >> 3))
#define UNHEARD(sets, p, q) (((sets[2 * p] | sets[2 * p + 1]) >> q & 1) == 0)
#define AGREES(p, v) (delivered[p] == NONE || delivered[p] == v)

byte echoed[3] = NONE, readied[3] = NONE, delivered[3] = NONE;
byte echoes[6], readies[6]; /* at 2p + v: the processes that p has counted for v, as bits */

inline on_readies(p, v) {
  if
  :: readied[p] == NONE && (COUNT(echoes[2 * p + v]) >= 3 || COUNT(readies[2 * p + v]) >= 2) ->
     readied[p] = v; readies[2 * p + v] = readies[2 * p + v] | 1 << p
  :: else
  fi;
  if
  :: delivered[p] == NONE && COUNT(readies[2 * p + v]) >= 3 ->
     assert(AGREES(0, v) && AGREES(1, v) && AGREES(2, v)); delivered[p] = v
  :: else
  fi
}

#define COUNTS(sets, p, q, v) sets[2 * p + v] = sets[2 * p + v] | 1 << q; on_readies(p, v)
#define FROM_CORRECT(p, q) \
  :: d_step { echoed[q] != NONE && UNHEARD(echoes, p, q) -> COUNTS(echoes, p, q, echoed[q]) } \
  :: d_step { readied[q] != NONE && UNHEARD(readies, p, q) -> COUNTS(readies, p, q, readied[q]) }
#define FROM_BYZANTINE(p, v) \
  :: d_step { echoed[p] == NONE -> echoed[p] = v; COUNTS(echoes, p, p, v) } \
  :: d_step { UNHEARD(echoes, p, BYZANTINE) -> COUNTS(echoes, p, BYZANTINE, v) } \
  :: d_step { UNHEARD(readies, p, BYZANTINE) -> COUNTS(readies, p, BYZANTINE, v) }
#define STEPS(p, q, r) FROM_CORRECT(p, q) FROM_CORRECT(p, r) FROM_BYZANTINE(p, 0) FROM_BYZANTINE(p, 1)

active proctype system() {
end:
  do
  STEPS(0, 1, 2) STEPS(1, 0, 2) STEPS(2, 0, 1)
  od
}
