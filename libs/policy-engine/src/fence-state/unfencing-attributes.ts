/** The transient attributes that record an unfencing. The DC unfences a member that lacks them. */

/** When the devices with `provides=unfencing` unfenced the node. The scheduler reads this. */
export const NODE_UNFENCED = "#node-unfenced";
/** Lists the other devices that have unfenced the node's current boot, as `id:agent:digest,`. */
export const UNFENCED_DEVICES = "#devices-unfenced";
