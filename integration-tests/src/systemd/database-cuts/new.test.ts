import { testPowerCuts } from "./power-cuts.ts";

testPowerCuts("new");
