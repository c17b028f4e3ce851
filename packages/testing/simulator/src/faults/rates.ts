import type { SeededRandom } from '../world/random.ts'

/** The maximum rate of each fault kind, per simulated minute. Reordering the entries would change every run. */
const maxRates = {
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
  swapAddresses: 30,
  cutSites: 40,
  loseSite: 40,
  strikeRevocation: 60,
  removeLogs: 30,
  absence: 60,
  removeFiles: 60
}

export type FaultKind = keyof typeof maxRates
export const faultKinds = Object.keys(maxRates) as readonly FaultKind[]

/** Fault rates per simulated minute. Kinds that are not listed do not occur. */
export type FaultRates = ReadonlyMap<FaultKind, number>

/** The minimum rates of the fault kinds that `drawFaults` skips. A run can enable these faults with `withFault`. */
const minRates = {
  cutReplicaLink: 10,
  logDirFails: 1,
  slow: 5,
  noDescriptors: 1,
  strikeMove: 30,
  strikeQueue: 15,
  bucketFails: 5,
  strikeTier: 5,
  swapAddresses: 5,
  cutSites: 5,
  loseSite: 10,
  strikeRevocation: 10,
  removeLogs: 10,
  absence: 30,
  removeFiles: 30
} satisfies Partial<Record<FaultKind, number>>

/** Enables one more kind of fault, at a random rate. */
export function withFault(faults: FaultRates, kind: keyof typeof minRates, random: SeededRandom): FaultRates {
  return new Map([...faults, [kind, random.between(minRates[kind], maxRates[kind])]])
}

/** Each kind of fault is disabled in most runs. Some runs use much higher rates for the enabled kinds. */
export function drawFaults(random: SeededRandom): FaultRates {
  const rates = new Map<FaultKind, number>()
  const storm = random.chance(0.2) ? 3 : 1
  for (const kind of faultKinds) {
    if (kind in minRates) continue
    const drawn = random.chance(0.3)
    const rate = random.between(1, maxRates[kind]) * storm
    if (drawn) rates.set(kind, rate)
  }
  return rates
}
