// Builds elements. Text is always set as text, so that names and values cannot become markup.

export const $ = id => document.getElementById(id);

export function element(name, text, className) {
  const made = document.createElement(name);
  if (text !== undefined && text !== null) {
    made.textContent = text;
  }
  if (className) {
    made.className = className;
  }
  return made;
}

/** @param id names the action and everything that it applies to; tables keep an old button if it has the same id */
export function button(text, className, id, action) {
  const made = element('button', text, className);
  made.type = 'button';
  made.dataset.id = id;
  made.addEventListener('click', action);
  return made;
}

export const buttonWithId = id => document.querySelector('[data-id="' + CSS.escape(id ?? '') + '"]');

/** Shows the text, or hides the place if there is none. Unchanged text is not announced again. */
export function banner(place, text) {
  if (place.textContent !== text) {
    place.textContent = text;
  }
  place.hidden = !text;
}

export function onSubmit(form, action) {
  form.addEventListener('submit', event => {
    event.preventDefault();
    action(form.elements);
  });
}

/** Asks for confirmation in the page's dialog, and returns whether the user gave it. */
export function confirmed(question) {
  const dialog = $('confirm');
  const from = document.activeElement.dataset.id;
  $('confirm-what').textContent = question;
  dialog.showModal();
  return new Promise(done => {
    const finish = isConfirmed => {
      buttonWithId(from)?.focus();
      done(isConfirmed);
    };
    // These handlers replace those of the previous question, whose close event may still be on its way.
    dialog.onsubmit = event => {
      event.preventDefault();
      dialog.onclose = null;
      dialog.close();
      finish(event.submitter.value === 'ok');
    };
    dialog.onclose = () => {
      if (!dialog.open) {
        finish(false);
      }
    };
  });
}

// The first click of a double click may change the page, so the second would press a button that the user has not seen.
document.addEventListener('click', event => {
  if (event.detail > 1 && event.target.closest('button')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, {capture: true});
