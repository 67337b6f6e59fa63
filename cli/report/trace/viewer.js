// The trace viewer: explanation, rows, diagram, filters and keys. Follows the other viewer_*.js in one script.

const steps = data.steps;
const stepByNumber = new Map(steps.map((step) => [step.number, step]));
const faulty = new Set(data.faulty);
const keySteps = new Set(data.key_steps);
const scroller = byId('scroller');

// Only this many rows exist at a time, so a long trace costs no more to draw than a short one.
const WINDOW = 180;
const MAX_LANES = 16;

const filter = { processes: new Set(), kinds: new Set(), text: '', pastOnly: false };
let shown = steps;
let first = 0; // of `shown`, the index of the first row
let rows = new Map();
let selected = null;
let nextKey = 0;

// The explanation

function stepLink(number) {
  if (!stepByNumber.has(number)) return element('b', '', `step ${number}`);
  const link = element('button', 'link', `step ${number}`);
  link.onclick = () => select(stepByNumber.get(number), 'center');
  return link;
}

function factBlock(fact) {
  const label = fact.value === undefined ? null : data.labels[fact.value];
  const block = element('div', 'fact', fact.step !== undefined ? stepLink(fact.step) : null, ' ', fact.text);
  if (label !== null) block.append(element('div', 'value', label));
  const lines = (fact.differences ?? []).map(fact.contrast ? contrastLine : differenceLine);
  block.append(...lines.slice(0, 6));
  if (lines.length > 6) block.append(folded(`${lines.length - 6} more`, ...lines.slice(6)));
  return block;
}

const folded = (title, ...content) => element('details', '', element('summary', '', title), ...content);

function showExplanation() {
  byId('title').textContent = data.property ? `Property ${data.property} is violated` : `A run: ${data.origin}`;
  byId('title').classList.toggle('violated', Boolean(data.property));
  byId('sentence').textContent = data.sentence ? `It requires that ${data.sentence}.` : '';
  const panel = byId('explanation');
  for (const { title, facts } of data.sections) panel.append(element('h2', '', title), ...facts.map(factBlock));
  panel.append(...suspectBlocks());
  panel.append(element('h2', '', 'Configuration'), element('p', '', data.configuration),
    element('p', 'dim', data.origin), element('h2', '', 'Replay'), element('code', '', data.replay));
  if (data.findings) {
    const verdicts = data.findings.verdicts.map(({ property, verdict, note }) =>
      element('p', verdict === 'violated' ? 'bad' : '', `${property}: ${verdict} `, element('span', 'dim', note)));
    const metrics = Object.entries(data.findings.metrics).map(([name, value]) => `${name} ${value}`);
    const frame = (data.findings.frame ?? '').split('\n').map((line) => element('p', 'dim', line));
    const fold = folded('Verdicts', ...verdicts, ...frame);
    fold.open = !data.property;
    panel.append(fold, folded('Metrics', element('pre', '', metrics.join('\n'))));
  }
  panel.append(folded('Experiment', element('pre', '', data.experiment)));
}

// The rows

const kindOf = (step) => step.kind ?? step.event;
const isFault = (step) => Boolean(step.tamperings || step.failure) || step.event === 'crash';
const isForged = (step) => Boolean(step.forged) || (step.event === 'inject' && faulty.has(step.from));
const nameOf = (id) => data.names[id] ?? `p${id}`;
const processName = (id) => element('b', faulty.has(id) ? 'bad' : '', nameOf(id));

function eventWords(step) {
  if (step.from !== undefined) return [byId('compact').checked ? ' ← ' : ' receives from ', processName(step.from)];
  if (step.event === 'start') return step.value === undefined ? [' starts'] : [];
  return [{ timer: ' timer', crash: ' crashes', restart: ' restarts' }[step.event]];
}

function changeSummary(changes) {
  const texts = changes.slice(0, 4).map(({ path, before, after }) =>
    before && after && before.length + after.length <= 40 ? `${path} ${before} → ${after}` : path || 'state');
  return `~ ${[...new Set(texts)].join('; ')}${changes.length > 4 ? `; ${changes.length - 4} more` : ''}`;
}

function sendSummary(sends) {
  const texts = sends.slice(0, 4).map(({ kind, to }) => `${kind} to ${to}`);
  return `→ ${texts.join('; ')}${sends.length > 4 ? `; ${sends.length - 4} more` : ''}`;
}

function makeRow(step) {
  const line = (className, ...content) => element('div', className, ...content);
  const label = element('div', 'label',
    line('', processName(step.process), ...eventWords(step), ' ', data.labels[step.value],
      isForged(step) ? element('span', 'bad', ' (tampered)') : null),
    step.sends ? line('send', sendSummary(step.sends)) : null,
    ...(step.outputs ?? []).map((id) => line('output', `⇒ ${data.labels[id]}`)),
    ...(step.tamperings ?? []).map(({ text }) => line('bad', `! ${text}`)),
    ...(step.logs ?? []).map((text) => line('log', `# ${text}`)),
    step.failure ? line('bad', `! the handler ${step.failure}`) : null,
    step.changes?.length ? line('dim', changeSummary(step.changes)) : null);
  const row = element('div', 'row', element('div', 'number', String(step.number)), label);
  row.dataset.step = step.number;
  row.classList.toggle('past', Boolean(step.past));
  row.classList.toggle('key', keySteps.has(step.number));
  row.classList.toggle('selected', step === selected);
  row.onclick = () => select(step, 'nearest');
  return row;
}

function dividersBetween(before, after) {
  const passes = (number) => before < number && number <= after;
  const texts = [];
  if (data.cycle && passes(data.cycle.from)) texts.push(data.cycle.exact ? 'The cycle: repeats forever' : 'The cycle');
  if (data.cycle && passes(data.cycle.until)) texts.push('From here on, the same kinds of steps repeat');
  if (shown === steps && after > before + 1) texts.push(`${after - before - 1} steps are not on this page`);
  return texts.map((text) => element('div', 'divider', text));
}

function showRows(from) {
  first = Math.max(0, Math.min(from, shown.length - WINDOW));
  rows = new Map();
  const nodes = [];
  shown.slice(first, first + WINDOW).forEach((step, at) => {
    rows.set(step.number, makeRow(step));
    nodes.push(...dividersBetween(shown[first + at - 1]?.number ?? -1, step.number), rows.get(step.number));
  });
  byId('rows').replaceChildren(...nodes);
  drawDiagram();
}

// Moves the window when its edge comes into view, and keeps what is on screen in place.
function followScroll() {
  const margin = scroller.clientHeight / 2;
  const nearTop = scroller.scrollTop < margin && first > 0;
  const below = scroller.scrollHeight - scroller.scrollTop - scroller.clientHeight;
  if (!nearTop && (below >= margin || first + WINDOW >= shown.length)) return;
  const at = [...rows.values()].findIndex((row) => row.offsetTop >= scroller.scrollTop);
  const anchor = shown[first + (at < 0 ? rows.size - 1 : at)].number;
  const offset = rows.get(anchor).offsetTop - scroller.scrollTop;
  showRows(indexAt(anchor) - WINDOW / 3);
  scroller.scrollTop = rows.get(anchor).offsetTop - offset;
}

// The diagram

const involved = (list) => [...new Set(list.flatMap((step) => [step.process, step.from ?? step.process]))];
const allProcesses = [...new Set([...involved(steps), ...faulty])].sort((a, b) => a - b);

// Of many processes, those of the selected step and of the rows nearest to it.
function chooseLanes() {
  if (allProcesses.length <= MAX_LANES) return allProcesses;
  const distance = (step) => Math.abs(step.number - (selected?.number ?? 0));
  const near = shown.slice(first, first + WINDOW).sort((a, b) => distance(a) - distance(b));
  return involved(near).slice(0, MAX_LANES / 2).sort((a, b) => a - b);
}

function shape(tag, classes, attributes) {
  const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.classList.add(...classes.filter(Boolean));
  return node;
}

function drawDiagram() {
  const lanes = chooseLanes();
  const narrowest = 9 * Math.max(2, ...lanes.map((id) => nameOf(id).length)) + 4;
  const lane = Math.max(narrowest, Math.min(44, Math.floor(scroller.clientWidth * 0.28 / lanes.length)));
  scroller.style.setProperty('--lane', `${lane}px`);
  scroller.style.setProperty('--gutter', `${lane * lanes.length}px`);
  byId('lanes').replaceChildren(...lanes.map((id) => element('span', faulty.has(id) ? 'bad' : '', nameOf(id))));
  const x = (id) => (lanes.indexOf(id) + 0.5) * lane;
  const y = (number) => rows.get(number).offsetTop + Math.min(12, rows.get(number).offsetHeight / 2);
  const lines = lanes.map((id) =>
    shape('line', ['life', faulty.has(id) && 'faulty'], { x1: x(id), x2: x(id), y2: '100%' }));
  const dots = [];
  for (const step of shown.slice(first, first + WINDOW).filter(({ process }) => lanes.includes(process))) {
    const [cx, cy] = [x(step.process), y(step.number)];
    const look = isFault(step) ? 'fault' : step.outputs ? 'output' : step.event === 'timer' && 'timer';
    dots.push(shape('circle', [look], { cx, cy, r: step.outputs || isFault(step) ? 5 : 3.5 }));
    if (!lanes.includes(step.from)) continue;
    const isRemote = !rows.has(step.sent_at); // made up, filtered out or far away
    const classes = ['arrow', isRemote && 'remote', isForged(step) && 'forged', step === selected && 'selected'];
    lines.push(shape('line', classes, { x1: x(step.from), y1: isRemote ? cy - 8 : y(step.sent_at), x2: cx, y2: cy }));
  }
  byId('drawing').replaceChildren(...lines, ...dots);
}

function drawOverview() {
  const canvas = byId('overview');
  canvas.width = canvas.clientWidth;
  const context = canvas.getContext('2d');
  const style = getComputedStyle(canvas);
  const scale = canvas.width / steps.length;
  const mark = (colour, top, height, least, isMarked) => {
    context.fillStyle = style.getPropertyValue(colour);
    steps.forEach((step, at) => {
      const left = Math.min(at * scale, canvas.width - least);
      if (isMarked(step)) context.fillRect(left, top, Math.max(scale, least), height);
    });
  };
  mark('--line', 5, 8, 1, () => true);
  mark('--past', 5, 8, 1, (step) => step.past);
  mark('--bad', 2, 14, 3, (step) => keySteps.has(step.number));
  for (const top of [0, 14]) mark('--wave', top, 4, 5, (step) => step === selected);
}

// The selected step

function tamperingBlock(lie, title) {
  const version = (name, id) => (id === undefined ? null : folded(name, tree(id)));
  return element('div', 'fact', element('p', 'bad', title), ...lie.differences.map(differenceLine),
    version('What honest code sends', lie.honest), version('What was sent', lie.sent));
}

function showStep(step) {
  const origin = step.sent_at === undefined ? [] : [', sent at ', stepLink(step.sent_at)];
  const nodes = [element('h2', '', `Step ${step.number}: `, processName(step.process), ...eventWords(step)),
    element('p', 'dim', `tick ${step.tick}`, ...origin)];
  const add = (title, blocks) => blocks?.length && nodes.push(element('h2', '', title), ...blocks);
  if (step.value !== undefined) nodes.push(tree(step.value));
  if (step.forged) nodes.push(tamperingBlock(step.forged, `${nameOf(step.from)} ${step.forged.text}`));
  if (step.failure) add('Failure', [element('p', 'bad', `The handler ${step.failure}`)]);
  add('Log', step.logs?.map((text) => element('div', 'value', text)));
  add('Outputs', step.outputs?.map((id) => tree(id)));
  add('Against its honest code', step.tamperings?.map((lie) => tamperingBlock(lie, lie.text)));
  if (step.before !== undefined && step.changes)
    add('State changes', step.changes.length ? step.changes.map(differenceLine) : [element('p', 'dim', 'none')]);
  add('Sends', step.sends?.map(({ to, value }) => tree(value, { key: `to ${to}`, depth: 1 })));
  if (step.state !== undefined) add('State after the step', [tree(step.state, { before: step.before })]);
  else if (step.before !== undefined) add('State before the step', [tree(step.before)]);
  byId('inspector').replaceChildren(...nodes);
}

// Of `shown`: the index of the first step from this number on, or of the last step.
function indexAt(number) {
  const at = shown.findIndex((step) => step.number >= number);
  return at < 0 ? shown.length - 1 : at;
}

function select(step, block) {
  if (!step) return;
  if (!shown.includes(step)) clearFilters();
  rows.get(selected?.number)?.classList.remove('selected');
  selected = step;
  if (rows.has(step.number)) drawDiagram();
  else showRows(indexAt(step.number) - WINDOW / 2);
  const row = rows.get(step.number);
  row.classList.add('selected');
  const top = row.offsetTop - 30;
  const bottom = row.offsetTop + row.offsetHeight + 50 - scroller.clientHeight;
  scroller.scrollTop = block === 'center' ? (top + bottom) / 2 : Math.min(top, Math.max(bottom, scroller.scrollTop));
  byId('number').value = step.number;
  showStep(step);
  showSource(step);
  showStates(step, filter.processes.size ? allProcesses.filter((id) => filter.processes.has(id)) : chooseLanes(),
    processName);
  drawOverview();
  history.replaceState(null, '', `#${step.number}`);
}

// Filters

function searchText(step) {
  const ids = [step.value, ...(step.outputs ?? []), ...(step.sends ?? []).map(({ value }) => value)];
  step.searched ??= [...ids.map((id) => (id === undefined ? '' : fullText(id))),
    ...(step.changes ?? []).map(({ path }) => path), ...(step.logs ?? [])].join('\n').toLowerCase();
  return step.searched;
}

function applyFilters() {
  const passes = (step) => (!filter.processes.size || filter.processes.has(step.process)) &&
    (!filter.kinds.size || filter.kinds.has(kindOf(step))) && (!filter.pastOnly || step.past) &&
    (!filter.text || searchText(step).includes(filter.text));
  const passed = steps.filter(passes);
  shown = passed.length === steps.length ? steps : passed;
  const legend = keySteps.size ? ' Red: key steps. Yellow: their causal past.' : '';
  byId('status').textContent = `${shown.length} of ${data.count} steps.${legend}`;
  const at = indexAt(selected?.number ?? 0);
  showRows(at - WINDOW / 2);
  if (selected) select(shown[at], 'center');
}

function clearFilters() {
  filter.processes.clear();
  filter.kinds.clear();
  filter.text = byId('search').value = '';
  filter.pastOnly = byId('past').checked = false;
  for (const chip of document.querySelectorAll('[aria-pressed]')) chip.setAttribute('aria-pressed', false);
  applyFilters();
}

function addChips(id, values, name) {
  byId(id).hidden = values.length < 2;
  for (const value of values) {
    const chip = element('button', '', name(value));
    chip.setAttribute('aria-pressed', false);
    chip.onclick = () => {
      if (!filter[id].delete(value)) filter[id].add(value);
      chip.setAttribute('aria-pressed', filter[id].has(value));
      applyFilters();
    };
    byId(id).append(chip);
  }
}

// Navigation

function move(by) {
  select(shown[Math.max(0, Math.min(shown.length - 1, indexAt(selected.number) + by))], 'nearest');
}

function moveInProcess(by) {
  const own = shown.filter((step) => step.process === selected.process);
  select(own[own.indexOf(selected) + by], 'nearest');
}

function goToKeyStep() {
  select(stepByNumber.get(data.key_steps[nextKey++ % data.key_steps.length]), 'center');
}

const actions = new Map(Object.entries({
  ArrowDown: () => move(1), j: () => move(1), ArrowUp: () => move(-1), k: () => move(-1),
  PageDown: () => move(20), PageUp: () => move(-20), Home: () => move(-Infinity), End: () => move(Infinity),
  ArrowRight: () => moveInProcess(1), ArrowLeft: () => moveInProcess(-1),
  c: () => select(stepByNumber.get(selected.sent_at), 'center'), v: goToKeyStep, m: () => byId('compact').click(),
  p: () => keySteps.size && byId('past').click(), '/': () => byId('search').focus(), Escape: clearFilters,
  s: () => byId('all-states').click(),
}));

function onKey(event) {
  const isTyping = event.target.matches?.('#search, #number');
  if (isTyping && (event.key === 'Enter' || event.key === 'Escape')) scroller.focus();
  if (event.ctrlKey || event.metaKey || event.altKey || (isTyping && event.key !== 'Escape')) return;
  if (!selected || !actions.has(event.key)) return;
  event.preventDefault();
  actions.get(event.key)();
}

function connect() {
  const buttons = { first: 'Home', previous: 'ArrowUp', next: 'ArrowDown', key: 'v' };
  for (const [id, key] of Object.entries(buttons)) byId(id).onclick = () => selected && actions.get(key)();
  byId('key').hidden = byId('past-label').hidden = !keySteps.size;
  byId('number').onchange = ({ target }) => select(stepByNumber.get(Number(target.value)), 'center');
  byId('search').oninput = ({ target }) => {
    filter.text = target.value.toLowerCase();
    applyFilters();
  };
  byId('past').onchange = ({ target }) => {
    filter.pastOnly = target.checked;
    applyFilters();
  };
  byId('compact').onchange = ({ target }) => {
    byId('run').classList.toggle('compact', target.checked);
    applyFilters();
  };
  byId('all-states').onchange = () => select(selected, 'center');
  byId('overview').onclick = ({ offsetX, target }) => {
    const step = steps[Math.floor(offsetX / target.clientWidth * steps.length)];
    if (step) select(shown[indexAt(step.number)], 'center');
  };
  scroller.onscroll = followScroll;
  document.addEventListener('keydown', onKey);
  window.addEventListener('resize', () => {
    drawDiagram();
    drawOverview();
  });
}

showExplanation();
addChips('processes', allProcesses, (id) => `${nameOf(id)}${faulty.has(id) ? ' (faulty)' : ''}`);
addChips('kinds', [...new Set(steps.map(kindOf))].sort(), (kind) => kind);
connect();
applyFilters();
const linked = location.hash ? stepByNumber.get(Number(location.hash.slice(1))) : null;
select(linked ?? stepByNumber.get(data.cycle?.from ?? data.key_steps.at(-1)) ?? steps[0], 'center');
