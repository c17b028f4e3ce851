import type { Plugin } from '../../kit/index.ts'

export const fileSourcePlugins: readonly Plugin[] = []
