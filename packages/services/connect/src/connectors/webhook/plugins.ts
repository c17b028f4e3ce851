import type { Plugin } from '../../kit/index.ts'

export const webhookPlugins: readonly Plugin[] = []
