// The page of `parley explore --serve`. A run is a path: the ordinals of its steps, in the page's address. The server has no
// memory of it: each view is asked for by its path.
'use strict';

const byId = (id) => document.getElementById(id);
let view = null;    // what the server told of the path in the address
let run = [];       // the path that forward and the slider go along; begins with the one in the address
let asked = 0;      // numbers requests, so that a late answer does not replace a newer one
let news = ['', false];  // what to tell when the next view is there

const here = () => (/^#[\d.]+$/.test(location.hash) ? location.hash.slice(1).split('.').map(Number) : []);

function goTo(path) {
  const hash = '#' + path.join('.');
  if (hash === location.hash || (path.length === 0 && location.hash === '')) return show();
  location.hash = hash;
}

function tell(text, bad = false) {
  byId('status').textContent = text;
  byId('status').className = bad ? 'bad' : '';
}

async function ask(url, options) {
  const answer = await fetch(url, options);
  const body = await answer.text();
  if (!answer.ok) throw new Error(body.trim() || answer.statusText);
  return body;
}

// A new element; children are elements or texts.
function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? '' : value);
  element.append(...children.filter((child) => child !== null && child !== undefined));
  return element;
}

// --- values as the program prints them: Name{field: value, ...}, [a, b], {p0: 7}, "text" ---

// The parts between commas that lie in no bracket or text.
function split(text) {
  const parts = [];
  let depth = 0;
  let quoted = false;
  let begin = 0;
  for (let at = 0; at < text.length; ++at) {
    const c = text[at];
    if (c === '"') quoted = !quoted;
    if (quoted) continue;
    if ('{[('.includes(c)) ++depth;
    if ('}])'.includes(c)) --depth;
    if (c === ',' && depth === 0) {
      parts.push(text.slice(begin, at).trim());
      begin = at + 1;
    }
  }
  if (text.slice(begin).trim() !== '') parts.push(text.slice(begin).trim());
  return parts;
}

// [key, value] of each field or entry; null when the text has none.
function fieldsOf(text) {
  const inner = /^[\w:<>]*\{(.*)\}$/s.exec(text);
  if (inner === null) return null;
  const fields = split(inner[1]).map((part) => /^([^{}[\]":]+): (.*)$/s.exec(part));
  return fields.length > 0 && fields.every((field) => field !== null) ? fields.map((field) => [field[1], field[2]]) : null;
}

const kInline = 44;  // longer values that have fields are shown one below the other

function showFields(text, before) {
  const fields = fieldsOf(text);
  if (fields === null) return make('div', {class: 'mono'}, text);
  const old = new Map((before && fieldsOf(before)) || []);
  const list = make('dl', {class: 'fields mono'});
  for (const [key, value] of fields) {
    const changed = before !== undefined && old.get(key) !== value;
    if (value.length > kInline && fieldsOf(value) !== null) {
      list.append(make('dt', {class: 'wide'}, key), showFields(value, before === undefined ? undefined : old.get(key) || ''));
    } else {
      list.append(make('dt', {}, key), make('dd', {}, make('span', {class: changed && 'changed'}, value)));
    }
  }
  return list;
}

// --- the parts of the page ---

const kVerdicts = {
  always: (p) => (p.broken ? ['bad', 'violated'] : ['good', 'holds so far']),
  sometimes: (p) => (p.witnessed ? ['good', 'seen'] : ['', 'not seen yet']),
  eventually: (p) => (!p.unfulfilled ? ['good', 'fulfilled'] : view.ending === 'end' ? ['bad', 'violated: nothing is left to happen'] : ['', 'not yet']),
  eventually_always: (p) => (p.unfulfilled ? kVerdicts.eventually(p) : ['good', 'fulfilled for now']),
};

function showProperties() {
  byId('properties').replaceChildren(...view.properties.map((property) => {
    const [mood, verdict] = kVerdicts[property.kind](property);
    const wanted = property.kind === 'sometimes' ? 'show how' : 'find a violation';
    const find = mood !== 'bad' && !(property.kind === 'sometimes' && mood === 'good');
    return make('li', {class: mood, title: property.formula}, make('b', {}, property.name), ' ',
      make('span', {class: 'verdict'}, verdict),
      find ? make('button', {title: 'The shortest way from here', onclick: () => findWay(property.name)}, wanted) : null);
  }));
}

const kHow = {start: 'start', deliver: '← p', repeat: '← p', inject: '← p', timer: 'timer', crash: 'crash', restart: 'restart', step: ''};

function stepButton(step) {
  const how = kHow[step.kind] + (step.from === undefined ? '' : step.from);
  const notes = [
    step.kind === 'repeat' ? make('span', {class: 'tag'}, 'and again later') : null,
    step.choices ? make('span', {class: 'dim'}, ` draws ${step.choices.join(', ')}`) : null,
    ...step.broken.map((name) => make('span', {class: 'tag bad'}, `violates ${name}`)),
    ...step.witnessed.map((name) => make('span', {class: 'tag'}, `first ${name}`)),
  ].filter((note) => note !== null).flatMap((note) => [' ', note]);
  return make('button', {class: 'step' + (step.kind === 'inject' ? ' faulty' : ''), 'data-ordinal': step.ordinal, onclick: () => take(step.ordinal)},
    how === '' ? null : make('span', {class: 'how'}, how), make('span', {class: 'what mono'}, step.text, ...notes));
}

const kManyLies = 6;  // made-up messages to one process that are shown at once

function showSteps() {
  const wanted = byId('filter').value.toLowerCase();
  const matches = (step) => `p${step.process} ${step.kind} ${step.from === undefined ? '' : 'p' + step.from} ${step.text}`.toLowerCase().includes(wanted);
  const groups = new Map();
  for (const step of view.steps.filter(matches)) groups.set(step.process, [...(groups.get(step.process) || []), step]);
  const sections = [...groups].sort((a, b) => a[0] - b[0]).map(([process, steps]) => {
    const honest = steps.filter((step) => step.kind !== 'inject');
    const lies = steps.filter((step) => step.kind === 'inject');
    const many = lies.length > kManyLies && wanted === '';
    return make('div', {class: 'group'}, make('h3', {}, view.path.length === 0 ? 'Start' : `p${process}`), ...honest.map(stepButton),
      many ? make('details', {}, make('summary', {}, `${lies.length} messages that faulty processes may make up`), ...lies.map(stepButton)) : null,
      ...(many ? [] : lies.map(stepButton)));
  });
  const kNothing = {end: 'Nothing: this is an end of the run.', cut: 'Nothing but what a budget of the experiment forbids, or a process is down.', none: 'No step matches.'};
  const none = view.steps.length > 0 ? kNothing.none : kNothing[view.ending];
  byId('steps').replaceChildren(...(sections.length > 0 ? sections : [make('p', {class: 'dim'}, none)]));
}

function processCard(process) {
  if (process.faulty) return make('div', {class: 'process faulty'}, make('h3', {}, `p${process.id}`, make('span', {}, 'faulty')), make('p', {class: 'dim'}, 'Says what it likes, to whom it likes.'));
  const messages = process.messages.map((message) => make('li', {class: 'mono'}, `← p${message.from} ${message.text}`));
  return make('div', {class: 'process' + (process.before === undefined ? '' : ' last'), id: `p${process.id}`},
    make('h3', {}, `p${process.id}`, make('span', {}, process.up ? (process.before === undefined ? '' : 'took the last step') : 'down')),
    process.up ? showFields(process.state, process.before) : null,
    process.durable ? make('details', {}, make('summary', {}, 'durable'), showFields(process.durable)) : null,
    process.timers.length > 0 ? make('div', {class: 'extra'}, make('span', {class: 'dim'}, 'timers '), make('span', {class: 'mono'}, process.timers.join(', '))) : null,
    messages.length > 0 ? make('details', {open: messages.length <= 4}, make('summary', {}, `${messages.length} in flight to it`), make('ul', {}, ...messages)) : null);
}

function showProcesses() {
  byId('processes').replaceChildren(...(view.state === undefined ? view.processes.map(processCard)
    : [make('div', {class: 'process'}, ...split(view.state).map((part) => make('div', {class: 'mono'}, part)))]));
  byId('processes-title').textContent = view.state === undefined ? 'Processes' : 'State';
}

function showDiagram() {
  byId('diagram').innerHTML = view.diagram;  // made by the program, its texts escaped
  const svg = byId('diagram').querySelector('svg');
  if (svg !== null) svg.style.maxWidth = `${1.3 * svg.viewBox.baseVal.width}px`;  // letters as large as elsewhere
  for (const dot of byId('diagram').querySelectorAll('[data-step]'))
    dot.addEventListener('click', () => goTo(view.path.slice(0, Math.max(1, Number(dot.dataset.step) - view.first + 2))));
}

function showPlace() {
  const at = view.path.length;
  byId('place').min = view.least;
  byId('place').max = run.length;
  byId('place').value = at;
  byId('count').textContent = `${at} / ${run.length}`;
  byId('back').disabled = byId('first').disabled = at <= view.least;
  byId('forward').disabled = at >= run.length;
  byId('copy').disabled = at === 0;
  byId('save').href = 'trace?path=' + view.path.join('.');
}

async function show() {
  const mine = ++asked;
  const path = here();
  try {
    const told = JSON.parse(await ask('view?path=' + path.join('.')));
    if (mine !== asked) return;
    view = told;
  } catch (error) {
    return tell(error.message, true);
  }
  if (!view.path.every((ordinal, at) => run[at] === ordinal)) run = view.path;
  byId('name').textContent = view.name;
  byId('about').textContent = byId('about').title = view.about;
  document.title = `${view.name}: a walk`;
  tell(...news);
  news = ['', false];
  showProperties();
  showSteps();
  showProcesses();
  showDiagram();
  showPlace();
  document.body.dataset.path = view.path.join('.');  // tells that the page is up to date
}

// --- what can be done ---

const take = (ordinal) => goTo([...view.path, ordinal]);
const moveTo = (length) => goTo(run.slice(0, Math.max(0, Math.min(length, run.length))));

async function findWay(property) {
  tell(`Looking for the shortest way to ${property} …`);
  try {
    const found = JSON.parse(await ask(`find?path=${view.path.join('.')}&property=${property}`));
    if (found.path === undefined) return tell(found.note);
    run = found.path;
    showPlace();
    tell(`${found.path.length - view.path.length} steps from here: go along with →, or to the end with End.`);
  } catch (error) {
    tell(error.message, true);
  }
}

async function openTrace(file) {
  try {
    const found = JSON.parse(await ask('follow', {method: 'POST', body: await file.text()}));
    run = found.path;
    news = [found.note, found.stopped];
    goTo(run);
  } catch (error) {
    tell(error.message, true);
  }
}

async function copyTrace() {
  try {
    await navigator.clipboard.writeText(await ask('trace?path=' + view.path.join('.')));
    tell('Copied. Paste it into a file NAME.trace.jsonl, then: parley replay NAME.trace.jsonl');
  } catch (error) {
    tell(`Not copied (${error.message}): save it instead.`, true);
  }
}

// Among the steps that are shown.
function choose(offset) {
  const buttons = [...document.querySelectorAll('.step')].filter((button) => button.offsetParent !== null);
  if (buttons.length === 0) return;
  const at = buttons.indexOf(document.activeElement);
  buttons[at < 0 ? (offset > 0 ? 0 : buttons.length - 1) : (at + offset + buttons.length) % buttons.length].focus();
}

const kKeys = {
  ArrowDown: () => choose(1),
  ArrowUp: () => choose(-1),
  ArrowLeft: () => moveTo(view.path.length - 1),
  ArrowRight: () => moveTo(view.path.length + 1),
  Home: () => moveTo(0),
  End: () => moveTo(run.length),
  '/': () => byId('filter').focus(),
  c: () => copyTrace(),
  s: () => byId('save').click(),
  o: () => byId('open').click(),
  '?': () => byId('keys').showModal(),
};

document.addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || view === null || byId('keys').open) return;
  if (event.target === byId('filter')) {
    if (event.key === 'Escape') byId('filter').value = '';
    if (event.key === 'Escape') showSteps();
    if (event.key !== 'ArrowDown') return;
  }
  if (event.target === byId('place') || kKeys[event.key] === undefined) return;
  event.preventDefault();
  kKeys[event.key]();
});
byId('filter').addEventListener('input', showSteps);
byId('first').addEventListener('click', kKeys.Home);
byId('back').addEventListener('click', kKeys.ArrowLeft);
byId('forward').addEventListener('click', kKeys.ArrowRight);
byId('place').addEventListener('change', (event) => moveTo(Number(event.target.value)));
byId('copy').addEventListener('click', copyTrace);
byId('open').addEventListener('change', (event) => event.target.files.length > 0 && openTrace(event.target.files[0]));
byId('help').addEventListener('click', kKeys['?']);
window.addEventListener('hashchange', show);
show();
