// Preloaded into a broker. Makes every disk report the block counts in FIXED_DISK_BLOCKS.
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'

fs.statfs = async () => JSON.parse(process.env.FIXED_DISK_BLOCKS)
syncBuiltinESMExports()
