/** Topics that the cluster keeps for itself. Lists and counts of topics leave them out. */
export const isInternal = (topic: string): boolean => topic.startsWith('__') || topic === '_schemas'
