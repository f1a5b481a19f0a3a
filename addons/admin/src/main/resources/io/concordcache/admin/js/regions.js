// Shows the table of Hibernate regions and their roles.

import {$, banner, element} from './dom.js';
import {count, duration, hitRatio, sum} from './format.js';
import {fill, row} from './tables.js';

/**
 * Adds up some roles of a region. The region's own counts can be higher or lower,
 * because they come from another response.
 *
 * @param counts the region's item in the status, if any
 */
function summarize(name, roles, counts) {
  return {
    name, roles, counts,
    hits: Math.max(sum(roles.map(role => role.hits)), counts ? sum([counts.localHits, counts.remoteHits]) : 0),
    misses: Math.max(sum(roles.flatMap(role => Object.values(role.misses))), counts?.misses ?? 0),
    verifiedHits: sum(roles.map(role => role.verifiedHits)),
    wrongHits: sum(roles.map(role => role.wrongHits)),
    hasRemedy: roles.some(role => role.remedy)
  };
}

const summarizeRole = role => summarize(role.role, [role]);

/** A region that is only written counts as used, because commits wait for it. */
const isUsed = summary => sum([summary.hits, summary.misses, summary.verifiedHits, summary.wrongHits, summary.counts?.waits ?? 0]) > 0;

/** Orders regions as the server orders roles, in RoleUses.BY_LOSS. */
const byLoss = (a, b) => b.wrongHits - a.wrongHits || b.hasRemedy - a.hasRemedy || b.misses - a.misses || b.hits - a.hits
  || a.name.localeCompare(b.name, 'en');

/** Lets a class name wrap after its dots. */
function wrappingName(tag, name) {
  const made = element(tag);
  made.append(...name.match(/[^.]*\.?/g).flatMap(part => [part, element('wbr')]));
  return made;
}

function figureCell(figure, details) {
  const cell = element('td', figure, 'number detailed');
  cell.append(...details.map(detail => element('small', detail)));
  return cell;
}

function waitCell({counts, hits}) {
  if (!counts) {
    return element('td');
  }
  const time = millis => millis < 1000 ? millis.toFixed(millis < 10 ? 3 : 0) + ' ms' : duration(millis);
  const waited = Number(counts.waitedMillis);
  return figureCell(hits ? time(waited / hits) : '–',
    [count(counts.waits) + (counts.waits === 1 ? ' wait' : ' waits'), time(waited) + ' in total']);
}

/** @param kind 'region', or 'role' for a row below that of its region */
function summaryRow(summary, kind) {
  const {roles, counts, hits, misses, verifiedHits, wrongHits} = summary;
  const role = roles.length === 1 ? roles[0] : null;
  const name = element('td', null, 'name ' + kind);
  name.append(wrappingName('span', summary.name));
  if (role && role.role !== summary.name) {
    name.append(wrappingName('small', role.role));
  }
  if (role?.remedy) {
    name.append(element('p', role.remedy, 'remedy'));
  }
  const reasons = Object.entries(role?.misses ?? {}).sort((a, b) => b[1] - a[1]);
  return row(
    name, element('td', hitRatio(hits, misses), 'number ratio'),
    figureCell(count(hits), counts ? [count(counts.localHits) + ' local', count(counts.remoteHits) + ' remote'] : []),
    figureCell(count(misses), reasons.map(([reason, times]) => count(times) + ' ' + reason)),
    waitCell(summary), element('td', count(roles.length ? verifiedHits : null), 'number'),
    element('td', count(verifiedHits || wrongHits ? wrongHits : null), wrongHits ? 'number wrong' : 'number'));
}

function regionRows(region) {
  const roles = region.roles.length > 1 ? region.roles : [];
  return [summaryRow(region, 'region'), ...roles.map(role => summaryRow(summarizeRole(role), 'role'))];
}

export function showRegions(status, usage) {
  const counts = new Map(status.regions.map(region => [region.cache, region]));
  const rolesByCache = new Map([...status.regions, ...usage.roles].map(each => [each.cache, []]));
  usage.roles.forEach(role => rolesByCache.get(role.cache).push(role));
  const used = [];
  const unused = [];
  rolesByCache.forEach((roles, cache) => {
    const name = cache.replace(/^hibernate:/, '');
    const describe = role => role.role + (role.role === name ? '' : ' in ' + name);
    const isShown = role => roles.length === 1 || isUsed(summarizeRole(role));
    const region = summarize(name, roles.filter(isShown), counts.get(cache));
    if (isUsed(region)) {
      used.push(region);
      unused.push(...roles.filter(role => !isShown(role)).map(describe));
    } else {
      unused.push(...(roles.length ? roles.map(describe) : [name]));
    }
  });
  fill($('region-rows'), used.sort(byLoss).flatMap(regionRows), made => made);
  banner($('unused-count'), count(unused.length) + ' unused');
  banner($('unused-names'), unused.sort().join(', '));
  $('unused').hidden = unused.length === 0;
  $('regions').hidden = rolesByCache.size === 0;
}
