namespace Barnabas.Platform.Tests;

public sealed class SslStreamTests() : TlsContract(PlatformSeams.CreatePortable);
