import { portStep } from '../../packages/apps/server/dist/host/port-step.js'
import { portProblem } from '../../packages/apps/server/dist/index.js'

/** The range lies below the kernel's ephemeral ports, so that no outgoing connection can take one of these ports. */
const LOWEST = 20_000
const HIGHEST = 32_000
const given = new Set()

/**
 * Returns the starting ports for a `gregor server` that runs `processes` brokers. The port ranges are kept far apart.
 * If they were close together, the processes would use every second or third port.
 */
export async function freePortsOfHost(processes) {
  for (;;) {
    const ports = {
      kafka: await freePortRange(processes),
      rpc: await freePortRange(processes),
      admin: await freePortRange(1)
    }
    if (portStep([Object.values(ports)]) === 1) return ports
  }
}

/** Returns the first of `count` consecutive ports that are currently free. */
export async function freePortRange(count) {
  for (;;) {
    const [first] = await freePorts(1)
    const others = Array.from({ length: count - 1 }, (_, index) => first + 1 + index)
    const problems = await Promise.all(others.map((port) => portProblem('127.0.0.1', port)))
    if (problems.some((problem) => problem !== undefined) || others.some((port) => given.has(port))) continue
    for (const port of others) given.add(port)
    return first
  }
}

/** Returns free ports on 127.0.0.1. Within a process, no port is returned twice. */
export async function freePorts(count) {
  const found = []
  for (let tries = 0; found.length < count && tries < 10_000; tries++) {
    const port = LOWEST + Math.floor(Math.random() * (HIGHEST - LOWEST))
    if (given.has(port) || (await portProblem('127.0.0.1', port)) !== undefined) continue
    given.add(port)
    found.push(port)
  }
  if (found.length < count) throw new Error(`there are no ${count} free ports between ${LOWEST} and ${HIGHEST}`)
  return found
}
