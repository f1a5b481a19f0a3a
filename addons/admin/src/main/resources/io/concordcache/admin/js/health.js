// Shows the cluster's health in the header, and its problems in a banner.

import {$, banner} from './dom.js';
import {duration} from './format.js';

function pill(style, text) {
  $('health').className = 'pill ' + style;
  banner($('health'), text);
}

/** Describes the cluster's problem in a sentence; empty if there is none. */
function condition(health, members, full) {
  const away = members.filter(member => member.role === 'unreachable').map(member => member.id);
  const names = (away.length === 1 ? 'Member ' : 'Members ') + away.join(', ')
    + (away.length === 1 ? ' does' : ' do') + ' not respond';
  const voters = members.filter(member => member.role !== 'replica' && member.role !== 'joining');
  if (away.length && away.length * 2 >= voters.length) {
    return names + ': without a quorum, reads and writes fail until more members are back.';
  }
  if (!health.leader) {
    return 'The members are electing a leader; reads and writes wait for it.';
  }
  if (!health.healthy) {
    return 'This member cannot serve' + (health.lastError ? ': ' + health.lastError : '.');
  }
  const other = away.length ? names + '; the others still serve reads and writes.' : health.lastError || '';
  if (!full) {
    return other;
  }
  const warning = full[0].toUpperCase() + full.slice(1) + '.';
  const rest = other.replace(full, '').replace(/^; |; $/, ''); // the health may repeat the warning
  return rest ? warning + ' ' + rest : warning;
}

export function showHealth(health, status) {
  const up = health.leaderUptimeMillis === null ? '' : ' for ' + duration(health.leaderUptimeMillis);
  const warnings = status.warnings.map(warning => warning[0].toUpperCase() + warning.slice(1) + '.');
  pill(!health.healthy ? 'bad' : warnings.length ? 'warn' : 'good',
    (health.healthy ? 'healthy' : 'not healthy') + ', ' + (health.leader ? 'leader ' + health.leader + up : 'no leader'));
  $('state').classList.toggle('warn', health.healthy);
  banner($('state'), [condition(health, status.members, status.memoryWarning), ...warnings].filter(Boolean).join(' '));
}

/** @param problem why the health is unknown; empty while the first response is awaited */
export function showHealthUnknown(summary, problem) {
  pill(problem ? 'bad' : '', summary);
  $('state').classList.remove('warn');
  banner($('state'), problem);
}
