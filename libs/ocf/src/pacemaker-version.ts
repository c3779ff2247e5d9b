/** The Pacemaker version whose tools, variables and output Quorate imitates. */
export const PACEMAKER_VERSION = "2.1.5";
