// Runs the user's actions, and shows their errors in a bar that is always in view.

import {$, banner} from './dom.js';

let failure = null;
let wasUnavailable = false;
let listener = () => {};

function say(text, isError) {
  $('message-bar').classList.toggle('warn', !isError);
  $('message-bar').hidden = !text;
  banner($('message'), text);
}

export function dismiss() {
  failure = null;
  say('');
}

/** Shows an error, unless an earlier one, which is usually its cause, is still shown. */
export function reportUnlessShowing(error) {
  if (!failure) {
    report(error);
  }
}

function report(error) {
  failure = error;
  say(error.message, true);
}

/** Sets the function that is called when the cluster may differ from what the page shows. */
export function onOutdated(action) {
  listener = action;
}

/** Runs an action that only reads. */
export async function read(action) {
  dismiss();
  try {
    await action();
  } catch (e) {
    report(e);
    listener();
  }
}

/** Runs an action that changes something. */
export function change(action) {
  return read(async () => {
    await action();
    listener();
  });
}

/** Takes the result of a poll. An error that an outage has caused ends with the outage. */
export function noteAvailability(isAvailable) {
  if (isAvailable && wasUnavailable && failure?.isUnavailable) {
    say(failure.mayBeApplied ? 'The cluster is available again. Check whether your last change was applied before you repeat it.' : '');
    failure = null;
  }
  wasUnavailable = !isAvailable;
}

$('dismiss').addEventListener('click', dismiss);
