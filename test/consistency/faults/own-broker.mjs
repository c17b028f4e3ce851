// Determines the broker id of the current process from the path of its properties file.
import process from 'node:process'

/** Undefined if this process is not a broker. */
export const ownBroker = /broker-(\d+)/.exec(process.argv.at(-1) ?? '')?.[1]
