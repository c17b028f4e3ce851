import { PROCESSES_MAX } from '@gregor/config'

/**
 * Returns the port offset between consecutive processes. This is the smallest step that avoids collisions, usually 1.
 * The step depends only on the ports, so existing brokers keep their ports when processes are added. Each entry in
 * `groups` lists the ports of one host.
 */
export function portStep(groups: readonly (readonly number[])[]): number {
  const distances = groups.flatMap((ports) => ports.flatMap((port) => ports.map((other) => other - port)))
  const collides = (step: number): boolean =>
    distances.some((distance) => distance > 0 && distance % step === 0 && distance / step < PROCESSES_MAX)
  let step = 1
  while (collides(step)) step++
  return step
}
