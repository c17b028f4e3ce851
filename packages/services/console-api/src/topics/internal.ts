/** Internal topics are omitted from topic lists and counts. */
export const isInternal = (topic: string): boolean => topic.startsWith('__') || topic === '_schemas'
