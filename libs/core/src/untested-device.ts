/** The detail of a fence test's result if the device's check gave way to a power command. */
export const DEVICE_NOT_TESTED = "not tested, because a fencing or a power-on took precedence";
