package io.kvasir.chaos.demo;

import io.kvasir.cli.Subcommand;

/// The service provider that registers `demo` as a subcommand of `kvasir`.
public final class DemoSubcommand implements Subcommand {
    @Override
    public Class<?> command() {
        return DemoCommand.class;
    }

    @Override
    public String after() {
        return "export";
    }
}
