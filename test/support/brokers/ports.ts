import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { afterAll } from '@jest/globals'
import { PROCESSES_MAX } from '@gregor/config'
import { portProblem } from '@gregor/server'

/*
 * Test files run in parallel, and a port appears to be free while its broker is starting or is down. To avoid
 * conflicts, each file uses only the ports in the blocks that it has reserved. A file reserves a block by listening on
 * the block's first port.
 */

/** The range lies below the ports in docker-compose.yml and below the kernel's ephemeral ports. */
const lowest = 20_000
const highest = 29_000
/**
 * The processes of one host use consecutive ports, starting at a base port. The ports of two hosts cannot collide if
 * their base ports are this far apart.
 */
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

async function claimBlock(end = highest): Promise<Block> {
  for (let tries = 0; tries < triesMax; tries++) {
    const first = lowest + blockSize * Math.floor((Math.random() * (end - lowest)) / blockSize)
    const server = createServer().listen(first, '127.0.0.1').unref()
    try {
      await once(server, 'listening')
    } catch {
      continue
    }
    held.push(server)
    return { next: first + 1, end: first + blockSize }
  }
  throw new Error(`all blocks of ports between ${lowest} and ${end} are taken`)
}

async function areFree(first: number, count: number): Promise<boolean> {
  const problems = Array.from({ length: count }, (_, index) => portProblem('127.0.0.1', first + index))
  return (await Promise.all(problems)).every((problem) => problem === undefined)
}

/** Reserves `count` consecutive free ports on 127.0.0.1 and returns the first. No port is handed out twice. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const block = await (current ??= claimBlock())
    const first = block.next
    block.next += count
    if (block.next > block.end) current = undefined
    else if (await areFree(first, count)) return first
  }
}

/** Like `freePortRange`, but the ports need not be consecutive. */
export async function freePorts(count: number): Promise<number[]> {
  const found: number[] = []
  while (found.length < count) found.push(await freePortRange(1))
  return found
}

/**
 * Reserves ports for one listener of a `gregor server` that runs `count` processes. Returns the first port. The ranges
 * are kept far apart, because if two listeners had nearby ports, the processes would use only every second or third
 * port (port-step.ts).
 */
export async function freePortsOfHost(count: number): Promise<number> {
  for (;;) {
    const { next } = await claimBlock()
    if (await areFree(next, count)) return next
  }
}

/** By default, a broker listens for other nodes on its client port plus this offset. */
const PEER_PORT_OFFSET = 10_000
/**
 * On Linux, the kernel can assign any port at or above this number to an outgoing connection, and it can do so at any
 * time.
 */
const FIRST_EPHEMERAL_PORT = 32_768

/** Returns a free client port. The inter-node port that is derived from it is free too. */
export async function freePortWithPeerPort(): Promise<number> {
  for (;;) {
    const { next } = await claimBlock(FIRST_EPHEMERAL_PORT - PEER_PORT_OFFSET - blockSize)
    if ((await areFree(next, 1)) && (await areFree(next + PEER_PORT_OFFSET, 1))) return next
  }
}
