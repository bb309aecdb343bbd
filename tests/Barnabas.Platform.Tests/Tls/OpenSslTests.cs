namespace Barnabas.Platform.Tests;

public sealed class OpenSslTests() : TlsContract(PlatformSeams.Create);
