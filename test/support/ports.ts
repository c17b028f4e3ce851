import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { afterAll } from '@jest/globals'
import { PROCESSES_MAX } from '@gregor/config'
import { portProblem } from '@gregor/server'

/*
 * Test files run side by side, and a port looks free to all of them while its broker starts or is dead. So a file takes its ports
 * from blocks of its own: it holds a block by listening on the first port of it.
 */

/** Below the ports of docker-compose.yml, and below those that the kernel gives to outgoing connections. */
const lowest = 20_000
const highest = 29_000
/** Ports that lie as far apart are not in each other's way when several processes of a host count up from them. */
const blockSize = PROCESSES_MAX
const triesMax = 10_000

interface Block {
  readonly end: number
  next: number
}

const held: Server[] = []
let current: Promise<Block> | undefined
afterAll(() => {
  for (const server of held) server.close()
})

async function claimBlock(): Promise<Block> {
  for (let tries = 0; tries < triesMax; tries++) {
    const first = lowest + blockSize * Math.floor((Math.random() * (highest - lowest)) / blockSize)
    const server = createServer().listen(first, '127.0.0.1').unref()
    try {
      await once(server, 'listening')
    } catch {
      continue
    }
    held.push(server)
    return { next: first + 1, end: first + blockSize }
  }
  throw new Error(`all blocks of ports between ${lowest} and ${highest} are taken`)
}

async function areFree(first: number, count: number): Promise<boolean> {
  const problems = Array.from({ length: count }, (_, index) => portProblem('127.0.0.1', first + index))
  return (await Promise.all(problems)).every((problem) => problem === undefined)
}

/** The first of `count` consecutive ports on 127.0.0.1 that were free just now, and that no test has been given. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const block = await (current ??= claimBlock())
    const first = block.next
    block.next += count
    if (block.next > block.end) current = undefined
    else if (await areFree(first, count)) return first
  }
}

/** Such ports, which need not be consecutive. */
export async function freePorts(count: number): Promise<number[]> {
  const found: number[] = []
  while (found.length < count) found.push(await freePortRange(1))
  return found
}

/**
 * The first ports of a listener for `count` processes of one `gregor server`. They are far from all others of this kind: if two
 * listeners are close, the processes take every second or third port (port-step.ts).
 */
export async function freePortsOfHost(count: number): Promise<number> {
  for (;;) {
    const { next } = await claimBlock()
    if (await areFree(next, count)) return next
  }
}
