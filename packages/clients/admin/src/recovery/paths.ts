/** Routes of admin servers. */
export const deletedPath = '/tier/deleted'
export const undeletePath = '/tier/undelete'
export const restorePath = '/tier/restore'
