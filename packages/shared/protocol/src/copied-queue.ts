/** Why a leader gives a share group no records from a mirror. It is no fault, so a worker that sees it is idle. */
export const COPIED_QUEUE =
  "The topic is a read-only mirror, and a link copies this group's state from the source. The group gets records once the topic is promoted or failed over. To read the mirror now, use another group"
