export * from "../lib/htm/standalone.module.js";
