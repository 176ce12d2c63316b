/** The control file of libqb's socket type, used by server and client. */

/** Two i32 each for the request, response and event channel: messages sent, and flow control. */
export const CONTROL_FILE_BYTES = 24;
/** Indexes of 32-bit words in the control file. */
export const controlWords = {
  requestSent: 0,
  requestFlow: 1,
  responseSent: 2,
  eventSent: 4,
} as const;
