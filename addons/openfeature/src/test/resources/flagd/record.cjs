// Prints seeded random rules with the answers of flagd's evaluator for JavaScript. FlagdComparisonTest replays them.
//   npm install @openfeature/flagd-core@4.0.1 @openfeature/core
//   node record.cjs [SEED [COUNT]] | gzip -9n > answers.jsonl.gz
const { FlagdCore } = require('@openfeature/flagd-core');

let seed = Number(process.argv[2] ?? 1);
const count = Number(process.argv[3] ?? 3000);
const below = n => Math.floor(((seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32) * n);
const pick = all => all[below(all.length)];
const several = (min, max, make) => Array.from({ length: min + below(max - min + 1) }, make);

const scalars = [null, true, false, 0, 1, -1, 0.5, 18, 42, 65, '', '0', '1', '42', '42.0', ' 18', '1e1', 'a', 'ab', 'b', 'B', 'a42'];
const versions = ['1.2.3', 'v1.2.3', '1.2.3+5', '1.2.10', '1.3.0', '2.0.0', '1.2', '1', 2, '1.2.3-rc', '1.2.3-rc.2', '1.2.3-rc.10',
  '1.2.3-1', '1.02.3', '1.2-rc', 'x', null];
const paths = ['x', 'y', 'absent', 'list.0', 'list.2', 'user.name', 'user.roles.1', 'user.absent.name', 'targetingKey', '$flagd.flagKey'];

const scalar = () => pick(scalars);
const attribute = () => ({ var: below(5) ? pick(paths) : [pick(paths), scalar()] });
const rule = depth => (depth === 0 || below(3) === 0 ? pick([scalar, attribute])() : operation(depth));
function operation(depth) {
  const operand = () => rule(depth - 1);
  return pick([
    () => ({ [pick(['==', '!=', '===', '!==', '<', '<=', '>', '>='])]: several(2, 2, operand) }),
    () => ({ [pick(['==', '!=', '<', '<=', '>', '>='])]: several(2, 3, operand) }),
    () => ({ [pick(['and', 'or'])]: several(1, 3, operand) }),
    () => ({ if: several(1, 5, operand) }),
    // No list is negated: flagd's interpreter then tests the first element, unlike its compiler and JsonLogic.
    () => ({ [pick(['!', '!!'])]: [operand()] }),
    () => ({ if: [{ var: pick(['list', 'user', 'empty']) }, operand(), operand()] }),
    () => ({ in: [operand(), pick([several(0, 3, operand), { var: 'list' }, { var: 'absent' }, 'a42 true'])] }),
    () => ({ [pick(['starts_with', 'ends_with'])]: several(2, 2, operand) }),
    () => ({ cat: several(1, 3, operand) }),
    () => ({ sem_ver: [pick([pick(versions), { var: 'version' }]), pick(['=', '!=', '<', '<=', '>', '>=', '^', '~']), pick(versions)] }),
    // Only one bucket has a weight, because the hash differs from flagd's.
    () => ({ fractional: [['a', 0], [operand(), pick([1, 50, { if: [operand(), 3, -1] }])]] }),
  ])();
}

const variants = Object.fromEntries([...scalars.map(String), 'default', 'flag', 'user-1'].map(name => [name, name]));
const quiet = { error() {}, warn() {}, info() {}, debug() {} };
function answer(targeting, context, disableDynamicCodeGeneration) {
  const core = new FlagdCore(undefined, quiet, { disableDynamicCodeGeneration });
  core.setConfigurations(JSON.stringify({ flags: { flag: { state: 'ENABLED', variants, defaultVariant: 'default', targeting } } }));
  const { variant, reason, errorCode, errorMessage } = core.resolveStringEvaluation('flag', 'caller', context);
  if (!errorCode) return `${reason} ${variant}`;
  return errorMessage.match(/^Variant '(.*)' not found/)?.[1].replace(/^/, 'TARGETING_MATCH ');
}

// Leaves out the rules that flagd cannot evaluate, and those on which its compiler and its interpreter disagree.
let skipped = 0;
for (let written = 0; written < count; ) {
  const targeting = operation(1 + below(3));
  const context = { x: scalar(), y: scalar(), list: several(0, 3, scalar), empty: {}, version: pick(versions),
    user: { name: scalar(), roles: several(0, 2, scalar) }, ...(below(4) ? { targetingKey: 'user-1' } : {}) };
  const expected = answer(targeting, context, false);
  if (expected === undefined || expected !== answer(targeting, context, true)) {
    skipped++;
  } else {
    console.log(JSON.stringify({ targeting, context, expected }));
    written++;
  }
}
console.error(`${count} written, ${skipped} skipped`);
