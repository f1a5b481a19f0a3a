// Shows the members, clients and shards, and changes the membership.

import {change} from './actions.js';
import {$, banner, button, confirmed, element, onSubmit} from './dom.js';
import {bytes, count} from './format.js';
import {ask, segment} from './http.js';
import {administers} from './session.js';
import {fill, row} from './tables.js';

/** Runs the action after confirmation, unless the member's name has passed to another server in the meantime. */
async function changeMember(member, question, action) {
  if (await confirmed(question)) {
    await change(async () => {
      const {members} = await ask('GET', '/v1/members');
      if (!members.some(each => each.id === member.id && each.address === member.address)) {
        throw new Error('Nothing was changed, because the member ' + member.id + ' is no longer at ' + member.address
          + '. Check the list of members.');
      }
      await action();
    });
  }
}

function transferLeadership(member) {
  return changeMember(member, 'Transfer leadership to ' + member.id + '?', () => ask('POST', '/v1/leader', {json: {member: member.id}}));
}

function remove(member) {
  return changeMember(member, 'Remove the member ' + member.id + '? It can rejoin only with an empty directory.',
    () => ask('DELETE', '/v1/members/' + segment(member.id)));
}

onSubmit($('add-member'), async ({member}) => {
  if (!member.readOnly) {
    member.readOnly = true;
    await change(async () => {
      await ask('POST', '/v1/members', {json: {member: member.value.trim()}});
      member.value = '';
    });
    member.readOnly = false;
  }
});

function memoryCell(memory) {
  if (!memory) {
    return element('td', '–', 'number');
  }
  const cell = element('td', bytes(memory.usedBytes) + ' ', 'number memory');
  const bar = element('meter');
  bar.value = Math.round(100 * memory.dataBytes / memory.dataLimitBytes) / 100;
  if (memory.dataBytes - memory.evictableBytes > 0.9 * memory.dataLimitBytes) {
    bar.high = 0.89;
  }
  bar.title = 'Data: ' + bytes(memory.dataBytes) + ' of ' + bytes(memory.dataLimitBytes) + ', '
    + bytes(memory.evictableBytes) + ' evictable';
  bar.setAttribute('aria-label', bar.title);
  cell.append(element('small', 'of ' + bytes(memory.maxBytes)), bar);
  return cell;
}

function memberRow(member) {
  // A learner that does not respond keeps its Raft role.
  const isSilent = member.role === 'unreachable' || (member.role === 'replica' && member.lastIndex === null);
  const actions = element('td', null, 'actions');
  const identity = member.id + '=' + member.address;
  if (administers()) {
    if (member.role === 'follower') {
      actions.append(button('Make leader', '', 'lead ' + identity, () => transferLeadership(member)));
    }
    actions.append(button('Remove', 'danger', 'remove ' + identity, () => remove(member)));
  }
  return row(
    element('td', member.id), element('td', member.address, 'address'), element('td', member.role, 'role-' + member.role),
    element('td', member.release || 'unknown'),
    element('td', count(isSilent || member.term < 0 ? null : member.term), 'number'), element('td', count(member.appliedIndex), 'number'),
    element('td', count(member.lastIndex), 'number'), element('td', count(isSilent ? null : member.entries), 'number'),
    memoryCell(member.memory),
    element('td', member.problem || member.warning, 'problem'), actions);
}

function clientRow(member) {
  const figures = [member.connectedClients, member.localHits, member.remoteReads, member.lapsedLeases, member.clients, member.copies,
    member.awaitedDrops];
  return row(element('td', member.id), ...figures.map(figure => element('td', count(figure), 'number')));
}

function eachClientRow(client) {
  return row(
    element('td', client.address ?? 'hidden'), element('td', client.release ?? 'unknown'), element('td', client.members.join(', ')),
    element('td', client.certificateExpires ?? '–'),
    element('td', client.delaysWrites ? 'by ' + count(client.writeDelayMillis) + ' ms' : 'no', client.delaysWrites ? 'problem' : ''));
}

function shardRow(shard) {
  const slots = count(shard.slots) + (shard.slots === shard.targetSlots ? '' : ' of ' + count(shard.targetSlots));
  return row(
    element('td', shard.name),
    element('td', shard.state + (shard.health === 'up' ? '' : ', ' + shard.health), shard.health === 'up' ? '' : 'role-unreachable'),
    element('td', shard.servers.join(', ')), element('td', slots, 'number'), element('td', count(shard.entries), 'number'),
    element('td', bytes(shard.bytes), 'number'), element('td', shard.problem, 'problem'));
}

/** @param view null in a cluster that never had added shards */
export function showShards(view) {
  $('shards').hidden = !view || view.shards.length < 2;
  if (!view) {
    return;
  }
  fill($('shard-rows'), view.shards, shardRow);
  banner($('shard-problem'), view.problem || '');
  $('rebalance').hidden = !view.rebalancing;
  $('rebalance-text').textContent = 'Rebalancing' + (view.slotsToMove ? ', ' + count(view.slotsToMove) + ' slots to move' : '');
  if (view.progress === null) {
    $('rebalance-bar').removeAttribute('value');
  } else {
    $('rebalance-bar').value = view.progress;
  }
}

function describeFeatureLevel(status) {
  const off = status.featuresOff.length ? ' Off until the upgrade is finalized: ' + status.featuresOff.join(', ') + '.' : '';
  return 'The feature level is ' + (status.featureLevel ?? 'unknown') + '.' + off;
}

export function showMembers(status) {
  $('cluster').textContent = status.cluster + (status.self ? ' at ' + status.self : '');
  document.title = 'Concord ' + status.cluster;
  fill($('member-rows'), status.members, memberRow);
  $('feature-level').textContent = describeFeatureLevel(status);
  $('elections').textContent = status.recentElections === null ? ''
    : 'Leader changes in the last hour, as seen by the responding members since they started: ' + status.recentElections + '.';
  const expiry = status.members.map(member => member.certificateExpires).filter(Boolean).sort()[0];
  $('certificates').textContent = expiry ? 'The first of the members’ certificates expires at ' + expiry + '.' : '';
  fill($('client-rows'), status.members, clientRow);
  $('each-client').hidden = !status.clients.length;
  fill($('each-client-rows'), status.clients, eachClientRow);
}
