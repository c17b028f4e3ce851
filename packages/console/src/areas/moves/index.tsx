import type { Pages } from '../../ui/index.ts'

export const pages: Pages = {}
