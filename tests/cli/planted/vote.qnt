// A value is chosen once and written down, and is then learned.
module vote {
  var written: int
  var learned: Set[int]
  var is_up: bool
  action init = all { written' = 0, learned' = Set(), is_up' = true }
  action learn = {
    nondet value = Set(1, 2).oneOf()
    all { is_up, written == 0 or written == value, written' = value, learned' = learned.union(Set(value)), is_up' = true }
  }
  action crash = all { is_up, is_up' = false, written' = written, learned' = learned }
  action restart = all { not(is_up), is_up' = true, learned' = learned, written' = written }
  action step = any { learn, crash, restart }
  val agreement = learned.size() <= 1
}
