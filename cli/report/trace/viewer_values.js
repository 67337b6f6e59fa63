// The trace viewer's data (viewer.cpp), and how its values are shown. All text enters the page as text nodes.
'use strict';

const byId = (id) => document.getElementById(id);
// Python keeps the field `__x` of the class Base as `_Base__x`, and so does a trace.
const withWrittenNames = (key, value) =>
  typeof value === 'string' && key !== 'replay' && key !== 'experiment'
    ? value.replace(/\b_[A-Z]\w*?(?=__\w)/g, '')
    : value;
const data = JSON.parse(byId('data').textContent, withWrittenNames);

function element(tag, className, ...children) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...children.filter((child) => child !== null && child !== undefined && child !== ''));
  return node;
}

const isLeaf = (id) => typeof data.values[id] === 'string';

function partsOf(id) {
  const parts = [];
  let key = '';
  for (const item of id === undefined || isLeaf(id) ? [] : data.values[id].slice(2)) {
    if (typeof item === 'number') parts.push({ key, id: item });
    key = typeof item === 'string' ? item : '';
  }
  return parts;
}

// Null if the text is longer than `limit`.
function fullText(id, limit = Infinity) {
  const node = data.values[id];
  if (isLeaf(id)) return node.length > limit ? null : node;
  let text = '';
  for (const part of partsOf(id)) {
    const inner = fullText(part.id, limit - text.length);
    if (inner === null) return null;
    text += (text ? ', ' : '') + (part.key ? `${part.key}: ` : '') + inner;
  }
  text = node[0] + text + node[1];
  return text.length > limit ? null : text;
}

// A value as nested folds, which are filled when opened. Parts that differ from `before` are marked and open.
function tree(id, { key = '', before = id, depth = 2 } = {}) {
  const prefix = key ? element('span', 'dim', `${key}: `) : null;
  const className = before === id ? 'tree' : 'tree changed';
  const whole = isLeaf(id) ? data.values[id] : fullText(id, 44);
  if (whole !== null) return element('div', className, prefix, whole);
  const parts = partsOf(id);
  const [open, close] = data.values[id];
  const fold = element('details', className, element('summary', '', prefix, `${open}…${close}`));
  const fill = () => {
    if (fold.children.length > 1) return;
    const old = partsOf(before ?? undefined);
    const kept = new Set(old.map((part) => part.id));
    const oldByKey = new Map(old.map((part) => [part.key, part.id]));
    parts.forEach((part, at) => {
      const listed = old.length === parts.length ? old[at].id : kept.has(part.id) ? part.id : null;
      const was = part.key ? oldByKey.get(part.key) ?? null : listed;
      fold.append(tree(part.id, { key: part.key, before: was, depth: depth - 1 }));
    });
  };
  fold.addEventListener('toggle', fill);
  fold.open = depth > 0 || (before !== id && before !== null);
  if (fold.open) fill();
  return fold;
}

function contrastLine({ path, before, after }) {
  return element('div', 'difference', path ? `${path}: ` : '', element('b', '', before || 'absent'), ' vs ',
    element('b', '', after || 'absent'));
}

function differenceLine({ path, before, after }) {
  const verb = !before ? 'added ' : !after ? 'removed ' : '';
  return element('div', 'difference', path ? `${path}: ` : '', verb, before && element('span', 'before', before),
    before && after && ' → ', after && element('span', 'after', after));
}
