module retries

go 1.27
