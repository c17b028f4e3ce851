// Uses the path of the properties file to determine the broker id of the current process.
import process from 'node:process'

/** Undefined if this process is not a broker. */
export const ownBroker = /broker-(\d+)/.exec(process.argv.at(-1) ?? '')?.[1]
