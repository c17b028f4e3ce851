import { PROCESSES_MAX } from '@gregor/config'

/**
 * How far apart the ports of two processes are: 1, or as much as it takes that no process gets a port of another. It depends on the
 * ports alone, so that clients find the brokers where they were when there are more of them. Each of `groups` has ports of one host.
 */
export function portStep(groups: readonly (readonly number[])[]): number {
  const distances = groups.flatMap((ports) => ports.flatMap((port) => ports.map((other) => other - port)))
  const meets = (step: number): boolean =>
    distances.some((distance) => distance > 0 && distance % step === 0 && distance / step < PROCESSES_MAX)
  let step = 1
  while (meets(step)) step++
  return step
}
