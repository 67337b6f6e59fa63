// The states of all processes after the selected step, as a table with one row for each field.

const openFields = new Set();

// By process, its last step up to `number`. One before a gap in the page may be out of date, so it is left out.
function latestSteps(number) {
  const latest = new Map();
  let previous = -1;
  for (const step of data.steps) {
    if (step.number > number) break;
    if (step.number > previous + 1) latest.clear();
    previous = step.number;
    latest.set(step.process, step);
  }
  return latest;
}

// `ids` has one value for each column, or undefined. A row with named parts can be opened.
function fieldRows(ids, path, redraw) {
  const parts = ids.map((id) => new Map(partsOf(id).filter(({ key }) => key).map((part) => [part.key, part.id])));
  const keys = [...new Set(parts.flatMap((of) => [...of.keys()]))];
  const inner = () => keys.flatMap((key) => fieldRows(parts.map((of) => of.get(key)), [...path, key], redraw));
  if (keys.length === 1 || (keys.length && !path.length)) {
    if (ids.every((id, at) => id === undefined || parts[at].size)) return inner();
  }
  const name = path.join('.') || 'state';
  const isOpen = openFields.has(name);
  const label = keys.length ? element('button', 'link', `${isOpen ? '▾' : '▸'} ${name}`) : name;
  if (keys.length) label.onclick = () => redraw(openFields.delete(name) || openFields.add(name));
  const differs = new Set(ids.filter((id) => id !== undefined)).size > 1;
  const row = element('tr', differs ? 'differs' : '', element('th', '', label),
    ...ids.map((id) => element('td', '', id === undefined ? '' : tree(id, { depth: 0 }))));
  return isOpen ? [row, ...inner()] : [row];
}

function showStates(step, processes, heading) {
  byId('states').hidden = !byId('all-states').checked;
  if (byId('states').hidden) return;
  const latest = latestSteps(step.number);
  const since = (last) => (!last ? '' : last.event === 'crash' ? ' is down' : ` after step ${last.number}`);
  const head = element('tr', '', element('th', ''),
    ...processes.map((id) => element('th', '', heading(id), since(latest.get(id)))));
  const states = processes.map((id) => latest.get(id)?.state);
  const body = fieldRows(states, [], () => showStates(step, processes, heading));
  byId('states').replaceChildren(element('table', '', element('thead', '', head), element('tbody', '', ...body)));
}
