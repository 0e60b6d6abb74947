// The Node host of ../../../experiments. Each experiment has a module, which reads the arguments.
await import(`./${String(process.argv[2])}.mts`);
