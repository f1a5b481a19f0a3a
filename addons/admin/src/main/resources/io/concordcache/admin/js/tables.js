// Fills and sorts tables.

import {button, buttonWithId, element} from './dom.js';

export function row(...cells) {
  const made = element('tr');
  made.append(...cells);
  return made;
}

/** Only cells that differ are replaced, so that a button stays under the pointer. The focus follows a button to another row. */
export function fill(body, data, make) {
  const heads = [...body.closest('table').querySelectorAll('th')];
  const rows = data.map(make);
  const focused = body.contains(document.activeElement) ? document.activeElement : null;
  rows.forEach((made, i) => {
    [...made.cells].forEach((cell, column) => { cell.dataset.label = heads[column].textContent; });
    const old = body.rows[i];
    if (!old) {
      body.append(made);
    } else {
      [...made.cells].forEach((cell, column) => {
        if (!cell.isEqualNode(old.cells[column])) {
          old.cells[column].replaceWith(cell);
        }
      });
    }
  });
  while (body.rows.length > rows.length) {
    body.lastElementChild.remove();
  }
  if (focused && !focused.isConnected) {
    (buttonWithId(focused.dataset.id) ?? body.closest('.scroll')).focus({preventScroll: true});
  }
}

const collator = new Intl.Collator('en', {numeric: true});

/** Compares numbers, or texts with their digits as numbers, so that cache2 precedes cache10. */
export function compare(a, b) {
  return typeof a === 'number' && typeof b === 'number' ? a - b || 0 : collator.compare(a, b);
}

const isUnknown = value => value === null || value === undefined || Number.isNaN(value);

/**
 * Turns headings into buttons that sort the table. A column of numbers starts with the largest, and unknown values come last.
 *
 * @param render fills the table again
 * @param columns for the text of each heading, a function that returns the value of an item
 * @return a function that returns items in the chosen order
 */
export function sorter(body, render, columns) {
  const heads = [...body.closest('table').querySelectorAll('th')].filter(head => head.textContent in columns);
  let valueOf = null;
  let sign = 1;
  for (const head of heads) {
    const name = head.textContent;
    head.replaceChildren(button(name, 'sort', 'sort ' + body.id + ' ' + name, () => {
      sign = valueOf === columns[name] ? -sign : head.classList.contains('number') ? -1 : 1;
      valueOf = columns[name];
      heads.forEach(each => each.removeAttribute('aria-sort'));
      head.setAttribute('aria-sort', sign > 0 ? 'ascending' : 'descending');
      render();
    }));
  }
  return items => !valueOf ? items : items.toSorted((first, second) => {
    const [a, b] = [valueOf(first), valueOf(second)];
    return isUnknown(a) || isUnknown(b) ? isUnknown(a) - isUnknown(b) : sign * compare(a, b);
  });
}
