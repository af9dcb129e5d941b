# Settings of kvasir-router. `kvasir router --show-settings` prints all, docs/SETTINGS.md explains them.
control-planes: 127.0.0.1:7500
