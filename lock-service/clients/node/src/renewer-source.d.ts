/** The bundle of renewer-thread.ts, which tools/build.mts writes. */
export declare const SOURCE: string;
