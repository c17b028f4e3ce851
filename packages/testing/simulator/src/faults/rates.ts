import type { SeededRandom } from '../world/random.ts'

/** The kinds of faults that a run can have, each with its rate per simulated minute. */
export const faultKinds = [
  'kill',
  'killLeader',
  'killController',
  'powerCut',
  'clusterPowerCut',
  'freeze',
  'slow',
  'stop',
  'isolate',
  'loneController',
  'cutOneWay',
  'cutPair',
  'cutReplicaLink',
  'islands',
  'clog',
  'diskFull',
  'diskShort',
  'diskErrors',
  'slowDisk',
  'bitFlip',
  'wipe',
  'clockJump',
  'logDirFails',
  'noDescriptors',
  'strikeMove',
  'strikeQueue',
  'bucketFails',
  'strikeTier',
  'swapAddresses'
] as const

export type FaultKind = (typeof faultKinds)[number]

/** Fault rates per simulated minute. Kinds that are not listed do not occur. */
export type FaultRates = ReadonlyMap<FaultKind, number>

const most: Record<FaultKind, number> = {
  kill: 40,
  killLeader: 40,
  killController: 40,
  powerCut: 30,
  clusterPowerCut: 12,
  freeze: 30,
  slow: 30,
  stop: 30,
  isolate: 30,
  loneController: 30,
  cutOneWay: 30,
  cutPair: 30,
  cutReplicaLink: 30,
  islands: 16,
  clog: 40,
  diskFull: 12,
  diskShort: 20,
  diskErrors: 12,
  slowDisk: 20,
  bitFlip: 30,
  wipe: 30,
  clockJump: 20,
  logDirFails: 40,
  noDescriptors: 40,
  strikeMove: 120,
  strikeQueue: 60,
  bucketFails: 120,
  strikeTier: 60,
  swapAddresses: 30
}

export function withLogDirFailures(faults: FaultRates, random: SeededRandom): FaultRates {
  if (random.chance(0.2)) return faults
  return new Map([...faults, ['logDirFails', random.between(1, most.logDirFails)]])
}

export function withSlowProcesses(faults: FaultRates, random: SeededRandom): FaultRates {
  return new Map([...faults, ['slow', random.between(5, most.slow)]])
}

export function withDescriptorShortages(faults: FaultRates, random: SeededRandom): FaultRates {
  if (random.chance(0.7)) return faults
  return new Map([...faults, ['noDescriptors', random.between(1, most.noDescriptors)]])
}

/** In some runs the links between leaders and their followers are cut in one direction. */
export function withReplicaLinkCuts(faults: FaultRates, random: SeededRandom): FaultRates {
  if (random.chance(0.9)) return faults
  return new Map([...faults, ['cutReplicaLink', random.between(10, most.cutReplicaLink)]])
}

export function withMoveFaults(faults: FaultRates, random: SeededRandom): FaultRates {
  return new Map([...faults, ['strikeMove', random.between(30, most.strikeMove)]])
}

export function withQueueFaults(faults: FaultRates, random: SeededRandom): FaultRates {
  return new Map([...faults, ['strikeQueue', random.between(15, most.strikeQueue)]])
}

export function withTierFaults(faults: FaultRates, random: SeededRandom): FaultRates {
  const rates = (['bucketFails', 'strikeTier'] as const).map((kind) => [kind, random.between(5, most[kind])] as const)
  return new Map([...faults, ...rates])
}

const drawnElsewhere: ReadonlySet<FaultKind> = new Set([
  'cutReplicaLink',
  'logDirFails',
  'slow',
  'noDescriptors',
  'strikeMove',
  'strikeQueue',
  'bucketFails',
  'strikeTier',
  'swapAddresses'
])

/** Each kind of fault is disabled in most runs. Some runs use much higher rates for the enabled kinds. */
export function drawFaults(random: SeededRandom): FaultRates {
  const rates = new Map<FaultKind, number>()
  const storm = random.chance(0.2) ? 3 : 1
  for (const kind of faultKinds) {
    if (drawnElsewhere.has(kind)) continue
    const drawn = random.chance(0.3)
    const rate = random.between(1, most[kind]) * storm
    if (drawn) rates.set(kind, rate)
  }
  return rates
}
